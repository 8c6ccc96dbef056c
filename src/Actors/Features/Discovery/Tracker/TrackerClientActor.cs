using System.Diagnostics;
using Akka.Actor;
using Akka.Event;
using Hhs.Actors.Discovery;
using Hhs.Actors.Journal;
using Hhs.Actors.Tracker;
using Hhs.Actors.Transport;
using Hhs.Protocols;
using Hhs.Protocols.Tracker;

namespace Hhs.Actors;

/// <summary>
/// Client of one tracker. Announces the objects that the node syncs, withdraws those that it no longer syncs, and queries the tracker for peers.
/// </summary>
/// <remarks>
/// <see cref="TrackerSchedule"/> decides which request to send and when.
/// If the tracker's address has no key, the key from the first contact is pinned. A tracker that proves a different key receives no request, and is reported.
/// The peers that a tracker returns are unverified until this node has connected to them.
/// When the actor stops, it withdraws its announcements, and waits up to <see cref="TrackerClientSettings.LeaveTimeout"/> for that.
/// </remarks>
internal sealed class TrackerClientActor : HandlerActor, IWithTimers
{
    private readonly TrackerClientSetup _setup;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly TrackerSchedule _schedule;
    private readonly TrackerKeys _keys;
    private readonly Dictionary<string, Dictionary<IActorRef, DiscoveryProtocol.Find>> _requesters = new(StringComparer.Ordinal);
    private string? _lastError;

    /// <summary>Returns the props that start a tracker client.</summary>
    public static Props Props(TrackerClientSetup setup) => Akka.Actor.Props.Create(() => new TrackerClientActor(setup)).OnStoreThreads(setup.Journal);

    /// <summary>Creates the actor. Start it through <see cref="Props"/> instead of calling this constructor.</summary>
    public TrackerClientActor(TrackerClientSetup setup)
    {
        ActorNote.Begin(Context, "announces objects to a tracker, asks it for peers").About = setup.Tracker.ToString();
        _setup = setup;
        _schedule = new(new(setup.Handshake.Own.KeyId, setup.Announce), setup.Settings, setup.Random) { Instance = setup.Instance };
        _keys = new(setup.Journal, setup.Tracker);
        Receive<DiscoveryProtocol.Carried>(carried => Advance(new TrackerScheduleInput.Carried([.. carried.Topics.Select(t => t.ToString())], Now)));
        Receive<SetAddresses>(set => Advance(new TrackerScheduleInput.Addresses(set.Addresses, Now)));
        Receive<DiscoveryProtocol.Find>(OnFind);
        Receive<TrackerExchangeActor.Answered>(OnAnswered);
        Receive<TrackerExchangeActor.Failed>(OnFailed);
        Receive<TimerTick>(_ => Advance(new TrackerScheduleInput.TimerFired(Now)));
    }

    /// <summary>Replaces the addresses that are announced.</summary>
    internal sealed record SetAddresses(IReadOnlyList<string> Addresses);

    private sealed record TimerTick
    {
        public static readonly TimerTick Instance = new();
    }

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    /// <inheritdoc/>
    protected override void PostStop()
    {
        if (_schedule.Goodbye() is not { } goodbye || _schedule.Failures > 0 || _setup.HasSuccessor()) return;
        // Withdraw the announcements from the tracker, and block briefly for that.
        // Otherwise peers would dial this stopped node until the announcements expire.
        // The request runs in a system actor, because during shutdown neither this actor nor Akka's user guardian can keep a child alive.
        var completed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        try
        {
            ((ExtendedActorSystem)Context.System)
                .SystemActorOf(TrackerExchangeActor.Props(_setup, _keys.Expected, goodbye, _ => completed.TrySetResult()).In(Context.System), null);
        }
        catch (InvalidOperationException)
        {
            return;   // The actor system is already shutting down.
        }
        completed.Task.Wait(_setup.Settings.LeaveTimeout);
    }

    // A child actor that throws during a tracker request is stopped. The child reports the failed request itself, from its PostStop.
    /// <inheritdoc/>
    protected override SupervisorStrategy SupervisorStrategy() => LogAndStop("An exchange with a tracker failed");

    private void OnFind(DiscoveryProtocol.Find find)
    {
        string topic = find.Topic.ToString();
        if (!_requesters.TryGetValue(topic, out var requesters)) _requesters.Add(topic, requesters = []);
        requesters[Sender] = find;
        Advance(new TrackerScheduleInput.Find(topic, find.Schemes, Now));
    }

    private void OnAnswered(TrackerExchangeActor.Answered answered)
    {
        if (_keys.TryPin(answered.KeyId))
        {
            _log.Info("The tracker {0} has the key {1}, which is pinned from now on", _setup.Tracker, answered.KeyId);
            Context.System.EventStream.Publish(new TrackerProtocol.TrackerLearnt(_setup.Tracker, answered.KeyId));
        }
        TrackerMetrics.Exchanged(answered.Response is TrackerResponse.Error ? "refused" : "answered");
        if (answered.Response is not TrackerResponse.Error) _lastError = null;
        Advance(new TrackerScheduleInput.Answered(answered.Response, Now));
        Context.System.EventStream.Publish(new TrackerProtocol.TrackerAnswered(_setup.Tracker));
    }

    private void OnFailed(TrackerExchangeActor.Failed failed)
    {
        TrackerMetrics.Exchanged("failed");
        string detail = failed.Why?.Code == RejectCode.UnexpectedRemote ? OtherKeyMessage(failed.Detail) : failed.Detail;
        ReportError(failed.Why, detail);
        Advance(new TrackerScheduleInput.Failed(Now));
    }

    private string OtherKeyMessage(string proved)
    {
        var (source, advice) = _keys.IsPinned
            ? ("which its address names", "Ask its operator for the address")
            : ("which it proved before", "If its operator has changed the key, set the tracker's address with that key: KEYID@ADDRESS");
        return $"it proved another key ({proved}) than {_keys.Expected}, {source}, and was told nothing. {advice}";
    }

    // Log a repeated error only once, but publish every occurrence.
    private void ReportError(Reject? why, string detail)
    {
        if (_lastError != detail) _log.Warning("The tracker {0}: {1}", _setup.Tracker, detail);
        _lastError = detail;
        Context.System.EventStream.Publish(new TrackerProtocol.TrackerFailed(_setup.Tracker, why, detail));
    }

    private void Advance(TrackerScheduleInput input)
    {
        foreach (var effect in _schedule.Advance(input)) Execute(effect);
    }

    private void Execute(TrackerScheduleEffect effect)
    {
        switch (effect)
        {
            case TrackerScheduleEffect.ArmTimer(var after): Timers.StartSingleTimer(nameof(TimerTick), TimerTick.Instance, after); break;
            case TrackerScheduleEffect.Exchange(var request):
                var self = Self;
                Context.StartActor(TrackerExchangeActor.Props(_setup, _keys.Expected, request, outcome => self.Tell(outcome)));
                break;
            case TrackerScheduleEffect.Found(var topic, var candidates): OnFound(topic, candidates); break;
            case TrackerScheduleEffect.Refused(var message): ReportError(new(RejectCode.Declined, message), $"it refused a request: {message}"); break;
            default: throw new UnreachableException(effect.GetType().Name);   // Every new effect needs a case above.
        }
    }

    private void OnFound(string topic, IReadOnlyList<Protocols.Swarm.SwarmCandidate> candidates)
    {
        if (!_requesters.Remove(topic, out var requesters)) return;
        foreach (var (requester, find) in requesters)
        {
            var dialable = candidates
                .Where(c => DialAddress.HasScheme(c.Address, find.Schemes) && TrackerAddressFilter.MayDial(_setup.Tracker.Endpoint, c.Address))
                .ToList();
            requester.Tell(new DiscoveryProtocol.Found(find.Topic, dialable));
        }
    }
}

/// <summary>Dependencies and settings of a <see cref="TrackerClientActor"/>.</summary>
/// <param name="Tracker">The tracker's address.</param>
/// <param name="Handshake">This node's identity and key agreement algorithms.</param>
/// <param name="Random">The source of randomness for handshakes, jitter and the choice of candidates.</param>
/// <param name="Transports">The transports, by address scheme.</param>
/// <param name="Journal">The store, which saves the pinned key of a tracker whose address has no key.</param>
/// <param name="Announce">The dialable addresses to announce: see <see cref="AnnouncedAddresses"/>. If the list is empty, nothing is announced.</param>
/// <param name="Settings">The intervals and limits of the client.</param>
internal sealed record TrackerClientSetup(
    TrackerAddress Tracker, HandshakeSettings Handshake, IRandomSource Random, IReadOnlyDictionary<string, ITransport> Transports, IJournal Journal,
    IReadOnlyList<string> Announce, TrackerClientSettings Settings)
{
    /// <summary>An id that distinguishes this node from other nodes with the same key, or null. See <see cref="TrackerSchedule.Instance"/>.</summary>
    internal string? Instance { get; init; }

    /// <summary>Returns true if another node will continue the announcements after this client stops, so that they must not be withdrawn.</summary>
    internal Func<bool> HasSuccessor { get; init; } = () => false;
}
