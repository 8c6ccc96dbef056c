using System.Text.Json.Serialization;
using Hhs.Model.Json.Converters;

namespace Hhs.Protocols;

/// <summary>The implementation that a peer runs, as inferred from the key agreement chosen in the handshake.</summary>
[JsonConverter(typeof(NamedEnumConverter<PeerKind>))]
public enum PeerKind
{
    /// <summary>
    /// A peer that runs this C# library, recognized by this library's key agreement. It needs none of the workarounds for the TypeScript implementation.
    /// </summary>
    Native,
    /// <summary>
    /// A peer that may run the TypeScript implementation of the protocol.
    /// This node works around that implementation's race conditions (docs/protocol/original.md).
    /// </summary>
    Original,
}
