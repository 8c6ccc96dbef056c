using Hhs.Actors.Journal;
using Hhs.Actors.Mesh;
using Hhs.Protocols;

namespace Hhs.Replicas;

/// <summary>
/// Stores the secrets from which this device's addresses at blind relays are derived.
/// Storing them keeps the addresses stable across restarts, so invitations that contain such an address stay valid.
/// </summary>
internal static class BlindRelaySecrets
{
    /// <summary>Returns the secret for a relay. The first call creates and stores it, and all nodes of a cluster get the same.</summary>
    public static ReadOnlyMemory<byte> For(PeerAddress relay, IJournal journal)
    {
        string setting = StoreKeys.BlindRelaySecret + relay.KeyId;
        var stored = FirstSetting.ReadOrCreate(journal, setting, NewSecret);
        if (stored.Length == RelayedAddress.SecretBytes) return stored;
        byte[] secret = NewSecret();
        journal.PutSetting(setting, secret);
        return secret;
    }

    /// <summary>Returns the address at which other peers reach a node through a blind relay.</summary>
    public static PeerAddress AddressOf(KeyId node, PeerAddress relay, IJournal journal) =>
        new(node.Hash, RelayedAddress.At(relay.Endpoint, RelayedAddress.CallPath, RelayedAddress.NameOf(node, For(relay, journal).Span)));

    private static byte[] NewSecret()
    {
        byte[] secret = new byte[RelayedAddress.SecretBytes];
        SystemRandom.Instance.Fill(secret);
        return secret;
    }
}
