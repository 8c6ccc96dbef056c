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

/// <summary>Reasons why peers that were named cannot be talked to: each is told once, on standard error.</summary>
internal sealed class PeerTrouble
{
    private readonly ConcurrentDictionary<PeerAddress, MeshProtocol.PeerFailed> _last = [];

    private readonly ConcurrentDictionary<TrackerAddress, string> _trackers = [];

    private readonly ConcurrentDictionary<object, bool> _heardOf = [];

    private readonly ConcurrentDictionary<ContentHash, MeshProtocol.RelayFull> _noRoom = [];

    private readonly Dictionary<PeerAddress, string?> _doors = [];

    /// <summary>How many peers and trackers it remembers.</summary>
    public int Remembered => _heardOf.Count;

    /// <summary>What a person can do about it that nobody on the local network answers; null where nobody is looked for there.</summary>
    public string? Near { get; set; }

    /// <param name="node">Whose troubles.</param>
    /// <param name="json">Whether scripts read them.</param>
    /// <param name="ofNeighbours">Whether also those with peers who were heard on the local network, and may have gone since.</param>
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

    /// <summary>Why none of these peers can ever be right: each has proved another key than the one named. Null while there is hope.</summary>
    public string? Hopeless(IReadOnlyList<PeerAddress> peers)
    {
        var failures = peers.Select(p => _last.GetValueOrDefault(p)).ToList();
        return failures.Count > 0 && failures.All(f => f is not null && IsWrongKey(f)) ? Text(failures[0]!) : null;
    }

    /// <summary>Why what peers send cannot be stored; null where it can.</summary>
    public string? Store { get; private set; }

    /// <summary>Whether a peer proved who it is, and said that it has not what it was asked for.</summary>
    public bool Declined { get; private set; }

    /// <summary>What a relay has said that had no room for the object; null if none has.</summary>
    public MeshProtocol.RelayFull? NoRoomFor(ContentHash id) => _noRoom.GetValueOrDefault(id);

    /// <summary>Whether each of these peers has failed at least once, and each of these trackers has answered or failed.</summary>
    public bool IsHeardOf(IEnumerable<PeerAddress> peers, IEnumerable<TrackerAddress> trackers) =>
        peers.Cast<object>().Concat(trackers).All(_heardOf.ContainsKey);

    /// <summary>The last failure of any peer or tracker, for a person; null if there was none.</summary>
    public string? Any => _last.Values.Select(Text).Concat(_trackers.Values).FirstOrDefault() ?? Near;

    // Trackers name strangers for as long as a node runs. Of whom it has forgotten, it tells the reason once more.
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
            Declined = true;   // it can have it later, and is asked again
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

    /// <summary>More than anybody names on a command line.</summary>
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
