using System.Text.Json.Serialization;
using Hhs.Model.Json.Converters;

namespace Hhs.Protocols;

/// <summary>The implementation that a peer runs, as inferred from the key agreement chosen in the handshake.</summary>
[JsonConverter(typeof(NamedEnumConverter<PeerKind>))]
public enum PeerKind
{
    /// <summary>An Hhs.Actors node. It uses this library's key agreement, and needs no workarounds for the TypeScript version.</summary>
    Native,
    /// <summary>A peer that may run the TypeScript version. This node works around that version's race conditions (docs/protocol/original.md).</summary>
    Original,
}
