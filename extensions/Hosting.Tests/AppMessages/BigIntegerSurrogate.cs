using System.Numerics;
using Hyperion;

namespace Hhs.Hosting.Tests.AppMessages;

/// <summary>An app that uses Hyperion names this class in <c>akka.actor.serialization-settings.hyperion.surrogates</c>.</summary>
/// <remarks>On .NET 11, Hyperion 0.12.2 loses the digits of a <see cref="BigInteger"/> beyond 32 bits.</remarks>
public sealed class BigIntegerSurrogate() : Surrogate<BigInteger, BigIntegerBytes>(number => new(number.ToByteArray()), bytes => new(bytes.Value));

public sealed record BigIntegerBytes(byte[] Value);
