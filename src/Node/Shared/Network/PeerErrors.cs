using System.Collections.Concurrent;
using Akka.Actor;
using Hhs.Actors;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Actors.Tracker;

namespace Hhs.Node;

/// <summary>Collects a node's failures with peers, relays and trackers, and prints each new failure once on standard error.</summary>
internal sealed class PeerErrors
{
    private readonly ConcurrentDictionary<PeerAddress, MeshProtocol.PeerFailed> _lastFailures = [];

    private readonly ConcurrentDictionary<TrackerAddress, string> _trackerErrors = [];

    private readonly ConcurrentDictionary<object, bool> _tried = [];

    private readonly ConcurrentDictionary<ContentHash, MeshProtocol.RelayFull> _quotaRefusals = [];

    private readonly Dictionary<PeerAddress, string?> _blindRelayErrors = [];

    /// <summary>Gets the number of peers and trackers whose response or failure is currently recorded.</summary>
    public int RememberedCount => _tried.Count;

    /// <summary>
    /// Gets or sets the error to show if the search on the local network does not find the device that sent the invitation.
    /// Null if no search has started, or the device was found.
    /// </summary>
    public string? LocalDiscoveryError { get; set; }

    /// <summary>Subscribes to the failure events of a node, and returns the instance that collects them.</summary>
    /// <param name="node">The node to watch.</param>
    /// <param name="json">True to print the warnings as JSON.</param>
    /// <param name="includesLocalPeers">True to also report peers that local discovery found, which may simply have left the network since.</param>
    public static PeerErrors Watch(HhsNode node, bool json, bool includesLocalPeers = false)
    {
        var errors = new PeerErrors();
        var listener = node.System.ActorOf(Props.Create(() => new Listener(errors, json, includesLocalPeers)));
        node.System.EventStream.Subscribe(listener, typeof(MeshProtocol.PeerFailed));
        node.System.EventStream.Subscribe(listener, typeof(MeshProtocol.RelayFull));
        node.System.EventStream.Subscribe(listener, typeof(BlindRelayStatus));
        node.System.EventStream.Subscribe(listener, typeof(TrackerProtocol.TrackerFailed));
        node.System.EventStream.Subscribe(listener, typeof(TrackerProtocol.TrackerAnswered));
        node.System.EventStream.Subscribe(listener, typeof(RelayProtocol.Stopped));
        node.System.EventStream.Subscribe(listener, typeof(JournalProtocol.JournalFailed));
        var system = node.System;
        CommandIo.Current?.AtEnd(() =>
        {
            system.EventStream.Unsubscribe(listener);
            system.Stop(listener);
        });
        return errors;
    }

    /// <summary>
    /// Returns an error message if every given peer has presented a different key than its address specifies, or runs another release.
    /// Retrying is useless in that case. Otherwise returns null.
    /// </summary>
    public string? PermanentError(IReadOnlyList<PeerAddress> peers)
    {
        var failures = peers.Select(p => _lastFailures.GetValueOrDefault(p)).ToList();
        return failures.Count > 0 && failures.All(f => f is not null && (IsWrongKey(f) || IsOtherVersion(f))) ? Text(failures[0]!) : null;
    }

    /// <summary>Gets the reason why the store has failed, so that received entries cannot be stored. Null if the store has not failed.</summary>
    public string? StoreError { get; private set; }

    /// <summary>Gets whether an authenticated peer has responded that it does not have the requested object.</summary>
    public bool Declined { get; private set; }

    /// <summary>Returns the refusal of a relay that had no capacity for the object, or null if no relay has refused it.</summary>
    public MeshProtocol.RelayFull? QuotaRefusalOf(ContentHash id) => _quotaRefusals.GetValueOrDefault(id);

    /// <summary>Returns true if each of these peers has failed at least once, and each of these trackers has responded or failed.</summary>
    public bool WereAllTried(IEnumerable<PeerAddress> peers, IEnumerable<TrackerAddress> trackers) =>
        peers.Cast<object>().Concat(trackers).All(_tried.ContainsKey);

    /// <summary>Gets the message of a recorded failure of any peer, tracker or local search, or null if there was none.</summary>
    public string? AnyError =>
        _lastFailures.Values.Where(failed => !failed.IsReplaced).Select(Text).Concat(_trackerErrors.Values).FirstOrDefault() ?? LocalDiscoveryError;

    // Records that a peer or tracker has responded or failed.
    // Trackers can supply new peers without end, so all records are cleared at a size limit.
    // A failure that was already printed may then be printed again.
    private void MarkTried(object key)
    {
        if (_tried.Count >= RememberedMax)
        {
            _tried.Clear();
            _lastFailures.Clear();
        }
        _tried[key] = true;
    }

    private void Record(MeshProtocol.PeerFailed failed, bool json)
    {
        MarkTried(failed.Address);
        if (failed is { Why.Code: RejectCode.Declined, IsRefusedHere: false })
        {
            Declined = true;   // The peer lacks the object. Print no warning, because it is asked again and may have the object by then.
            return;
        }
        bool isNew = !_lastFailures.TryGetValue(failed.Address, out var before) || before.Detail != failed.Detail || before.IsReplaced;
        _lastFailures[failed.Address] = failed;
        if (isNew && !failed.IsReplaced) Hhs.Node.Failure.Warn(Console.Error, json, Text(failed));
    }

    private void Record(TrackerProtocol.TrackerFailed failed, bool json)
    {
        string text = $"tracker {failed.Tracker}: {Report.Visible(failed.Detail)}";
        bool isNew = _trackerErrors.GetValueOrDefault(failed.Tracker) != text;
        _trackerErrors[failed.Tracker] = text;
        MarkTried(failed.Tracker);
        if (isNew) Hhs.Node.Failure.Warn(Console.Error, json, text);
    }

    private void Record(MeshProtocol.RelayFull full, bool json)
    {
        if (_quotaRefusals.Count < RememberedMax) _quotaRefusals[full.Refused.Id] = full;
        bool isNew = !_tried.ContainsKey((full.Relay, full.Refused.Limit));
        MarkTried((full.Relay, full.Refused.Limit));
        if (isNew) Hhs.Node.Failure.Warn(Console.Error, json, RelayQuotaText.Warning(full));
    }

    private void Record(BlindRelayStatus status, bool json)
    {
        _blindRelayErrors.TryGetValue(status.Relay, out string? before);
        _blindRelayErrors[status.Relay] = status.Error;
        if (status.Error != before) Hhs.Node.Failure.Warn(Console.Error, json, Report.Visible($"{status}"));
    }

    private static bool IsDiscoveredLocally(PeerAddress address) => LocalDiscoveryActor.IsLocalDiscoveryAddress(address.Endpoint);

    private static bool IsWrongKey(MeshProtocol.PeerFailed failed) => failed.Why?.Code == RejectCode.UnexpectedRemote;

    private static bool IsOtherVersion(MeshProtocol.PeerFailed failed) => failed.Why?.Code == RejectCode.OtherVersion;

    private static string Text(MeshProtocol.PeerFailed failed)
    {
        var (key, at) = (failed.Address.KeyId, failed.Address.Endpoint);
        if (IsWrongKey(failed))
        {
            return $"the peer at {at.OriginalString} proved another key than {key}, and may have a new identity: "
                + "ask there for a new invitation, or for the address that 'hhs serve' prints";
        }
        return IsDiscoveredLocally(failed.Address) && !IsOtherVersion(failed)
            ? $"{key} was found on this network, at {at.Host}, but cannot be reached: open TCP port {at.Port} in its firewall"
            : $"peer {failed.Address}: {Report.Visible(failed.Detail)}";
    }

    /// <summary>The most peers and trackers to remember. This is more than anybody names on a command line.</summary>
    internal const int RememberedMax = 1024;

    private sealed class Listener : ReceiveActor
    {
        public Listener(PeerErrors errors, bool json, bool includesLocalPeers)
        {
            Receive<MeshProtocol.PeerFailed>(failed => { if (includesLocalPeers || !IsDiscoveredLocally(failed.Address)) errors.Record(failed, json); });
            Receive<MeshProtocol.RelayFull>(full => errors.Record(full, json));
            Receive<BlindRelayStatus>(status => errors.Record(status, json));
            Receive<TrackerProtocol.TrackerFailed>(failed => errors.Record(failed, json));
            Receive<TrackerProtocol.TrackerAnswered>(answered => errors.MarkTried(answered.Tracker));
            Receive<JournalProtocol.JournalFailed>(failed => errors.StoreError = failed.Reason);
            Receive<RelayProtocol.Stopped>(stopped => Hhs.Node.Failure.Warn(Console.Error, json, $"no longer synced: {stopped.Why.Detail}"));
        }
    }
}
