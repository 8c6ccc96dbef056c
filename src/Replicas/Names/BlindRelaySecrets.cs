using Hhs.Actors.Journal;
using Hhs.Actors.Mesh;
using Hhs.Actors.Settings;
using Hhs.Model.Identity;
using Hhs.Protocols.Doors;

namespace Hhs.Actors.BlindRelay;

/// <summary>Secrets by which a node or a tab stands at the doors of relays. The store keeps them, so that invitations which name a door last.</summary>
internal static class BlindRelaySecrets
{
    /// <summary>The secret for a relay, made when it is first asked for.</summary>
    public static ReadOnlyMemory<byte> For(PeerAddress relay, IJournal journal)
    {
        string setting = StoreKeys.Door + relay.KeyId;
        if (journal.TryGetSetting(setting, out var kept) && kept.Length == RelayedAddress.SecretBytes) return kept;
        byte[] made = new byte[RelayedAddress.SecretBytes];
        SystemRandom.Instance.Fill(made);
        journal.PutSetting(setting, made);
        return made;
    }

    /// <summary>Where others call a node at a relay.</summary>
    public static PeerAddress AddressOf(KeyId node, PeerAddress relay, IJournal journal) =>
        new(node.Hash, RelayedAddress.At(relay.Endpoint, RelayedAddress.CallPath, RelayedAddress.NameOf(node, For(relay, journal).Span)));
}
