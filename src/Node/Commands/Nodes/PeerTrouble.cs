using System.Collections.Concurrent;
using Akka.Actor;
using Hhs.Actors.BlindRelay;
using Hhs.Actors.Journal;
using Hhs.Actors.LocalDiscovery;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Actors.Relay;
using Hhs.Actors.Tracker;
using Hhs.Model;
using Hhs.Model.Hashing;

namespace Hhs.Node.Commands.Nodes;

/// <summary>Collects a node's failures with peers, relays and trackers, and prints each new failure once on standard error.</summary>
internal sealed class PeerTrouble
{
    private readonly ConcurrentDictionary<PeerAddress, MeshProtocol.PeerFailed> _last = [];

    private readonly ConcurrentDictionary<TrackerAddress, string> _trackers = [];

    private readonly ConcurrentDictionary<object, bool> _heardOf = [];

    private readonly ConcurrentDictionary<ContentHash, MeshProtocol.RelayFull> _noRoom = [];

    private readonly Dictionary<PeerAddress, string?> _doors = [];

    /// <summary>Gets the number of peers and trackers that are remembered.</summary>
    public int Remembered => _heardOf.Count;

    /// <summary>Gets or sets the advice to show if local discovery finds no inviter. Null if no search is running, or an inviter was found.</summary>
    public string? Near { get; set; }

    /// <summary>Subscribes to the failure events of a node, and returns the instance that collects them.</summary>
    /// <param name="node">The node to watch.</param>
    /// <param name="json">True to print the warnings as JSON.</param>
    /// <param name="ofNeighbours">True to also report peers that local discovery found, which may simply have left the network since.</param>
    public static PeerTrouble Watch(HhsNode node, bool json, bool ofNeighbours = false)
    {
        var trouble = new PeerTrouble();
        var listener = node.System.ActorOf(Props.Create(() => new Listener(trouble, json, ofNeighbours)));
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
        return trouble;
    }

    /// <summary>
    /// Returns an error if every one of these peers has authenticated with another key than expected, so that retrying is useless. Otherwise returns null.
    /// </summary>
    public string? Hopeless(IReadOnlyList<PeerAddress> peers)
    {
        var failures = peers.Select(p => _last.GetValueOrDefault(p)).ToList();
        return failures.Count > 0 && failures.All(f => f is not null && IsWrongKey(f)) ? Text(failures[0]!) : null;
    }

    /// <summary>Gets the reason why the store has failed, so that received entries cannot be stored. Null if the store has not failed.</summary>
    public string? Store { get; private set; }

    /// <summary>Gets whether an authenticated peer has responded that it does not have the requested object.</summary>
    public bool Declined { get; private set; }

    /// <summary>Returns the refusal of a relay that had no capacity for the object, or null if no relay has refused it.</summary>
    public MeshProtocol.RelayFull? NoRoomFor(ContentHash id) => _noRoom.GetValueOrDefault(id);

    /// <summary>Returns true if each of these peers has failed at least once, and each of these trackers has responded or failed.</summary>
    public bool IsHeardOf(IEnumerable<PeerAddress> peers, IEnumerable<TrackerAddress> trackers) =>
        peers.Cast<object>().Concat(trackers).All(_heardOf.ContainsKey);

    /// <summary>Gets the message of a recorded failure of any peer, tracker or local search, or null if there was none.</summary>
    public string? Any => _last.Values.Select(Text).Concat(_trackers.Values).FirstOrDefault() ?? Near;

    // Records that a peer or tracker has responded or failed. Trackers keep naming new peers, so the record is cleared at a limit.
    // A failure may then be printed again.
    private void HeardOf(object whom)
    {
        if (_heardOf.Count >= RememberedMax)
        {
            _heardOf.Clear();
            _last.Clear();
        }
        _heardOf[whom] = true;
    }

    private void Note(MeshProtocol.PeerFailed failed, bool json)
    {
        HeardOf(failed.Address);
        if (failed is { Why.Code: RejectCode.Declined, IsRefusedHere: false })
        {
            Declined = true;   // This is not reported as a failure, because the peer may get the object later and is asked again.
            return;
        }
        bool news = !_last.TryGetValue(failed.Address, out var before) || before.Detail != failed.Detail;
        _last[failed.Address] = failed;
        if (news) Output.Failure.Warn(Console.Error, json, Text(failed));
    }

    private void Note(TrackerProtocol.TrackerFailed failed, bool json)
    {
        string text = $"tracker {failed.Tracker}: {Report.Visible(failed.Detail)}";
        bool news = _trackers.GetValueOrDefault(failed.Tracker) != text;
        _trackers[failed.Tracker] = text;
        HeardOf(failed.Tracker);
        if (news) Output.Failure.Warn(Console.Error, json, text);
    }

    private void Note(MeshProtocol.RelayFull full, bool json)
    {
        if (_noRoom.Count < RememberedMax) _noRoom[full.Refused.Id] = full;
        bool news = !_heardOf.ContainsKey((full.Relay, full.Refused.Limit));
        HeardOf((full.Relay, full.Refused.Limit));
        if (news) Output.Failure.Warn(Console.Error, json, NoRoomText.Warning(full));
    }

    private void Note(BlindRelayStatus standing, bool json)
    {
        _doors.TryGetValue(standing.Relay, out string? before);
        _doors[standing.Relay] = standing.Trouble;
        if (standing.Trouble != before) Output.Failure.Warn(Console.Error, json, Report.Visible($"{standing}"));
    }

    private static bool IsNear(PeerAddress address) => LocalDiscoveryActor.IsOfNeighbour(address.Endpoint);

    private static bool IsWrongKey(MeshProtocol.PeerFailed failed) => failed.Why?.Code == RejectCode.UnexpectedRemote;

    private static string Text(MeshProtocol.PeerFailed failed)
    {
        var (key, at) = (failed.Address.KeyId, failed.Address.Endpoint);
        if (IsWrongKey(failed))
        {
            return $"the peer at {at.OriginalString} proved another key than {key}, and may have a new identity: "
                + "ask there for a new invitation, or for the address that 'hhs serve' prints";
        }
        return IsNear(failed.Address) ? $"{key} was found on this network, at {at.Host}, but cannot be reached: open TCP port {at.Port} in its firewall"
            : $"peer {failed.Address}: {Report.Visible(failed.Detail)}";
    }

    /// <summary>The most peers and trackers to remember. This is more than anybody names on a command line.</summary>
    internal const int RememberedMax = 1024;

    private sealed class Listener : ReceiveActor
    {
        public Listener(PeerTrouble trouble, bool json, bool ofNeighbours)
        {
            Receive<MeshProtocol.PeerFailed>(failed => { if (ofNeighbours || !IsNear(failed.Address)) trouble.Note(failed, json); });
            Receive<MeshProtocol.RelayFull>(full => trouble.Note(full, json));
            Receive<BlindRelayStatus>(standing => trouble.Note(standing, json));
            Receive<TrackerProtocol.TrackerFailed>(failed => trouble.Note(failed, json));
            Receive<TrackerProtocol.TrackerAnswered>(answered => trouble.HeardOf(answered.Tracker));
            Receive<JournalProtocol.JournalFailed>(failed => trouble.Store = failed.Reason);
            Receive<RelayProtocol.Stopped>(stopped => Output.Failure.Warn(Console.Error, json, $"no longer synced: {stopped.Why.Detail}"));
        }
    }
}
