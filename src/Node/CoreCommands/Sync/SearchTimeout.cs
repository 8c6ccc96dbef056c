using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Protocols.Relay;
using Hhs.Protocols.Sync;

namespace Hhs.Node;

/// <summary>The timeout for getting an object from peers, and the error to report when it expires.</summary>
/// <remarks>
/// Connecting does not count towards the timeout.
/// The clock starts when the first peer is connected, all peers have failed, or connecting has timed out.
/// Otherwise, on a slow network, a peer that is still connecting would be reported as unreachable or as lacking the object.
/// </remarks>
internal sealed class SearchTimeout(HhsNode node, HhsSettings settings, PeerErrors errors, TimeProvider time)
{
    private readonly long _diallingSince = time.GetTimestamp();
    private long? _searchingSince;
    private long _storedBytes;
    private bool _hasSynced;

    /// <summary>Gets the object whose download may take any time while it advances, or null.</summary>
    public ContentHash? Joined { get; init; }

    /// <summary>Gets whether any peer has been connected so far.</summary>
    public bool WasConnected { get; private set; }

    public async Task<bool> HasExpiredAsync()
    {
        WasConnected |= (await node.Peers.ListAsync()).Count > 0;
        bool hasDialled = WasConnected || errors.WereAllTried(settings.Peers, settings.Trackers);
        if (hasDialled || time.GetElapsedTime(_diallingSince) > MaxDialDuration(settings)) _searchingSince ??= time.GetTimestamp();
        return _searchingSince is { } since && time.GetElapsedTime(since) >= settings.Objects.FetchTimeout;
    }

    /// <summary>Restarts the clock if <see cref="Joined"/> has grown. That ends with its first sync, so that later writes cannot prolong a wait.</summary>
    public void OnProgress(SyncProgress progress)
    {
        if (Joined is not { } id || _hasSynced) return;
        long bytes = node.Journal.BytesOf(id);
        if (bytes != _storedBytes) _searchingSince = null;
        (_storedBytes, _hasSynced) = (bytes, progress.IsSynced);
    }

    /// <summary>Returns true if the command has an address of this key that has not failed yet.</summary>
    public bool IsDialling(string key) => !errors.WereAllTried(settings.Peers.Where(peer => peer.KeyId.ToString() == key), []);

    public void ThrowOnPermanentError()
    {
        if (errors.StoreError is { } store) throw new CommandException(ExitCode.Store, store);
        if (errors.PermanentError(settings.Peers) is { } error) throw new CommandException(ExitCode.Network, error);
    }

    public CommandException NotReceivedError(ContentHash id)
    {
        if (errors.QuotaRefusalOf(id) is { } full)
            return CommandException.NotFound($"no connected peer has object {id}, and the relay has no room for it: {full.Refused.Limit.Reason()}");
        if (WasConnected || errors.Declined)
            return CommandException.NotFound($"no connected peer has object {id}: check the id, or ask its sender to run 'hhs serve'");
        string reason = errors.AnyError is { } error ? $": {error}" : "";
        return new(ExitCode.Network, $"no peer could be reached within {settings.Objects.FetchTimeout.TotalSeconds:0} s{reason}");
    }

    /// <summary>Returns the longest possible wait: the timeouts for dialling, the handshake and the download together.</summary>
    public static TimeSpan MaxDuration(HhsSettings settings) => MaxDialDuration(settings) + settings.Objects.FetchTimeout;

    private static TimeSpan MaxDialDuration(HhsSettings settings) => settings.Transport.DialTimeout + settings.Mesh.HandshakeTimeout;
}
