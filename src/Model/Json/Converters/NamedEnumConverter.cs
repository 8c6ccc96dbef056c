using System.Text.Json.Serialization;

namespace Hhs.Model.Json.Converters;

/// <summary>Converts an enum to and from its member name. Numbers are refused, because they mean nothing to a reader.</summary>
/// <typeparam name="T">The enum type.</typeparam>
public sealed class NamedEnumConverter<T>() : JsonStringEnumConverter<T>(null, allowIntegerValues: false) where T : struct, Enum;
