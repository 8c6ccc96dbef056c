using System.Diagnostics.CodeAnalysis;

namespace Hhs.Protocols;

/// <summary>State machine for the presence of a whole node. It tracks the sessions in each object, and decides which states to forward and when.</summary>
/// <remarks>
/// <para>
/// A room holds the presence of one object. A link is a connection to a peer. A speaker is a local page or handle that publishes a state.
/// Each session floods its latest state over the object's links, and repeats it as a heartbeat. A state that is not renewed expires.
/// </para>
/// <para>
/// When a link closes, the states received over it get an age close to expiry. This aged copy, called a doubt, is flooded too.
/// A session that is still connected receives the doubt over another route, and publishes a new state.
/// So nodes need no routing tables, and disconnected sessions disappear quickly.
/// </para>
/// <para>
/// This class uses no clock, socket or thread. Each method takes an input and the current time, and <see cref="TryTake"/> returns the effects.
/// It tracks only the objects that have states or watchers. Source: docs/protocol/presence.md.
/// </para>
/// </remarks>
/// <param name="random">The random source for session ids and nonces.</param>
/// <param name="timeAtZero">The date and time that corresponds to an input time of zero.</param>
internal sealed class PresenceMachine(IRandomSource random, DateTimeOffset timeAtZero)
{
    private readonly Dictionary<ContentHash, PresenceRoom> _rooms = [];
    private readonly Dictionary<object, PresenceLink> _links = [];
    private readonly List<Speaker> _speakers = [];
    private readonly PresenceLink _departed = new("departed");
    private readonly PriorityQueue<PresenceLink, TimeSpan> _waiting = new();
    private readonly Queue<PresenceEffect> _effects = new();
    private TimeSpan _now, _publishAt = Never, _sweepAt = Never, _armedFor = Never;

    /// <summary>The total size of the stored presence states in bytes, excluding those that are currently published locally.</summary>
    public int Bytes { get; private set; }

    /// <summary>Takes the next effect to perform. Returns false if there is none.</summary>
    public bool TryTake([MaybeNullWhen(false)] out PresenceEffect effect) => _effects.TryDequeue(out effect);

    /// <summary>Handles a presence request from a local web page or object handle.</summary>
    public void HandleRequest(PresenceRequest request, TimeSpan now)
    {
        _now = now;
        Finish(request switch
        {
            PresenceRequest.Leave(var id, var speaker) => Leave(id, speaker),
            PresenceRequest.Rekey(var id, var keys) => _rooms.GetValueOrDefault(id) is { HasLocalUsers: true } room ? Rekey(room, keys) : null,
            PresenceRequest.Publish(var id, var speaker, var value, var keys) => SetValue(Rekey(Open(id), keys), speaker, value),
            PresenceRequest.Unwatch(var id, var watcher) => Unwatch(id, watcher),
            PresenceRequest.Watch(var id, var watcher, var keys) => Watch(Rekey(Open(id), keys), watcher),
        });
    }

    /// <summary>
    /// Starts to exchange an object's presence over a connection. Does nothing if the connection was already added, or the object's presence is not tracked.
    /// </summary>
    public void Joined(object link, ContentHash id, TimeSpan now)
    {
        _now = now;
        if (!_rooms.TryGetValue(id, out var room)) return;
        GetOrAddMembership(room, link);
        Finish(room);
    }

    /// <summary>Stops exchanging an object's presence over a connection, because the connection has closed or has stopped syncing the object.</summary>
    public void Left(object link, ContentHash id, TimeSpan now)
    {
        _now = now;
        if (!_rooms.TryGetValue(id, out var room) || !room.Memberships.Remove(link, out var membership)) return;
        foreach (var state in room.States.Values)
        {
            if (state.Holder != membership) continue;
            Release(state);
            Hold(state, room.Departed);
            if (!state.IsPresent(now)) continue;
            if (now - state.PublishedAt < PresenceLimits.DoubtAge) state.PublishedAt = now - PresenceLimits.DoubtAge;
            // The state now looks almost expired. Forward it, so that its session notices and publishes again.
            // But keep it back if this node has lost its last connection.
            // Otherwise every other session would have to publish again when this node reconnects.
            if (room.Memberships.Count == 0) room.Withhold(state);
            else room.Forward(state, null);
        }
        RemoveMembership(membership);
        Finish(room);
    }

    /// <summary>
    /// Handles a presence frame from a connection that syncs the frame's object. Values are copied, so the caller may reuse the frame's buffer.
    /// </summary>
    public void Receive(object link, PresenceFrame frame, TimeSpan now)
    {
        _now = now;
        if (_links.TryGetValue(link, out var known) && !known.TryCountReceived(frame.States.Count, now))
        {
            if (known.TryCharge(now)) _effects.Enqueue(new PresenceEffect.Charge(link, new(RejectCode.OverLimit, "too many presence states")));
            return;
        }
        var room = Open(frame.Object);
        var membership = GetOrAddMembership(room, link);
        if (known is null) membership.Link.TryCountReceived(frame.States.Count, now);
        foreach (var state in frame.States) ReceiveState(membership, state);
        SweepSoon();
        Finish(room);
    }

    /// <summary>Records that the last batch of frames for a connection has been sent.</summary>
    public void Drained(object link, TimeSpan now)
    {
        _now = now;
        if (!_links.TryGetValue(link, out var drained)) return;
        drained.IsSending = false;
        ScheduleBatch(drained);
        Finish();
    }

    public void TimerFired(TimeSpan now)
    {
        (_now, _armedFor) = (now, Never);
        if (_publishAt <= now) PublishDue();
        if (_sweepAt <= now) Sweep();
        Finish();
    }

    // Local publishers and subscribers

    private long Date => (timeAtZero + _now).ToUnixTimeMilliseconds();

    private PresenceRoom SetValue(PresenceRoom room, PresenceSession name, Literal.Map value)
    {
        if (!room.Speakers.TryGetValue(name, out var speaker))
        {
            _speakers.Add(speaker = room.Speakers[name] = new(room, name));
            // Use the publisher's id as the session id. A web page then keeps its session when another browser tab takes over the shared
            // store, so peers do not see the page twice. But choose a random id if a state with a future timestamp already uses the publisher's id.
            bool isTaken = room.States.TryGetValue(name, out var known) && known.When > Date;
            TakeSession(speaker, isTaken ? PresenceSession.Make(random) : name);
        }
        if (value.Equals(speaker.Value)) return room;
        speaker.Value = value;
        SchedulePublish(speaker, speaker.MinInterval);
        return room;
    }

    private PresenceRoom? Leave(ContentHash id, PresenceSession name)
    {
        if (!_rooms.TryGetValue(id, out var room) || !room.Speakers.TryGetValue(name, out var speaker)) return null;
        speaker.Value = null;
        SchedulePublish(speaker, PresenceLimits.PublishInterval);
        return room;
    }

    private PresenceRoom Watch(PresenceRoom room, IPresenceWatcher watcher)
    {
        NotifyWatchers(room);
        room.Watchers.Add(watcher);
        room.Refresh(_now);
        _effects.Enqueue(new PresenceEffect.Show(watcher, room.PresentSessions));
        return room;
    }

    private PresenceRoom? Unwatch(ContentHash id, IPresenceWatcher watcher)
    {
        if (_rooms.TryGetValue(id, out var room) && room.Watchers.Remove(watcher)) OnLocalUserLeft(room);
        return null;
    }

    private void OnLocalUserLeft(PresenceRoom room)
    {
        if (!room.HasLocalUsers) room.Keys = null;
        SweepSoon();
    }

    private PresenceRoom Rekey(PresenceRoom room, PresenceKeys? keys)
    {
        var before = room.Keys;
        // Ignore keys that are no newer than the current ones. Each local handle fetches the keys separately, so they can arrive out of order.
        if (keys is null || keys.Number <= before?.Number) return room;
        room.Keys = keys;
        if (keys.HasEpochsOf(before)) return room;
        foreach (var state in room.States.Values) state.InvalidateDecoded();
        foreach (var speaker in room.Speakers.Values) SchedulePublish(speaker, MinIntervalIn(room));
        return room;
    }

    private void TakeSession(Speaker speaker, PresenceSession session)
    {
        var room = speaker.Room;
        if (!room.States.TryGetValue(session, out var state)) room.States.Add(session, state = new(session));
        Release(state);
        (state.Speaker, speaker.State) = (speaker, state);
    }

    // Switches a local publisher to a new session id, because another node has published under the current id.
    // A later timestamp cannot always win the id back, because the other node may have used the maximum timestamp.
    private void ReplaceSession(Speaker speaker)
    {
        speaker.Room.Withhold(speaker.State);
        speaker.Room.States.Remove(speaker.State.Session);
        TakeSession(speaker, PresenceSession.Make(random));
        SchedulePublish(speaker, speaker.MinInterval);
    }

    private void SchedulePublish(Speaker speaker, TimeSpan pause)
    {
        speaker.DueAt = Earlier(speaker.DueAt, speaker.PublishedAt + pause ?? _now);
        _publishAt = Earlier(_publishAt, speaker.DueAt);
    }

    private void PublishDue()
    {
        Speaker[] due = [.. _speakers.Where(speaker => speaker.DueAt <= _now)];
        foreach (var speaker in due) Publish(speaker);
        foreach (var room in due.Select(speaker => speaker.Room).Distinct()) Propagate(room);
        _publishAt = _speakers.Aggregate(Never, (first, speaker) => Earlier(first, speaker.DueAt));
    }

    private void Publish(Speaker speaker)
    {
        var (room, state) = (speaker.Room, speaker.State);
        long when = Math.Max(Date, state.When + 1);
        byte[] value = EncodeValue(speaker, when);
        // The value is empty if the publisher has left or has no encryption key. An empty value means "gone", so publish it once and do not repeat it.
        if (value.Length > 0 || state.Value.Length > 0)
        {
            state.Set(when, value, _now);
            room.Forward(state, null);
        }
        var groupInterval = PresenceLimits.PublishIntervalPerSession * room.States.Values.Count(each => each.IsPresent(_now));
        (speaker.PublishedAt, speaker.DueAt) = (_now, _now + PresenceLimits.Heartbeat);
        speaker.MinInterval = groupInterval > MinIntervalIn(room) ? groupInterval : MinIntervalIn(room);
        if (speaker.Value is not null) return;
        state.Speaker = null;
        Hold(state, room.Departed);
        room.Speakers.Remove(speaker.Name);
        _speakers.Remove(speaker);
        OnLocalUserLeft(room);
    }

    private byte[] EncodeValue(Speaker speaker, long when)
    {
        if (speaker.Value is null) return [];
        byte[] json = JsonText.Write(speaker.Value);
        if (speaker.Room.Keys is not { } keys) return json;
        return keys.Seal(speaker.Room.Id, PresenceFrame.NameOf(speaker.State.Session, when), json, random) ?? [];
    }

    private static TimeSpan MinIntervalIn(PresenceRoom room) => room.Keys is null ? PresenceLimits.PublishInterval : PresenceLimits.PrivatePublishInterval;

    // Handles one presence state that a peer has sent.
    private void ReceiveState(RoomMembership membership, PresenceState received)
    {
        var (room, age) = (membership.Room, TimeSpan.FromSeconds(received.Age));
        if (age >= PresenceLimits.ExpiryAge) return;
        room.States.TryGetValue(received.Session, out var known);
        if (known is null || received.When > known.When) Accept(membership, received, known);
        else if (received.When == known.When) ReceiveCopy(membership, received, known, age);
        else if (known.Speaker is null && known.HasExpired(_now) && IsFresh(age)) RepeatAsGone(known);
    }

    // Defends against a forged state with a high timestamp. While this node remembers such a state, it ignores the real session's updates.
    // The forged state may have expired before it reached the real session.
    // So this method sends it to all peers again, with an empty value and an age close to expiry.
    // The real session then notices the forgery, and switches to a new id.
    private void RepeatAsGone(KnownState known)
    {
        var membership = known.Holder!;
        Release(known);
        known.Set(known.When, [], _now - PresenceLimits.DoubtAge);
        Hold(known, membership);
        membership.Room.Forward(known, null);
    }

    // When a connection closes, its states are forwarded with the artificial age DoubtAge.
    // Such a copy overrides a state only if that state is at least one heartbeat younger. Returns true if a state of this age is that young.
    private static bool IsFresh(TimeSpan age) => age + PresenceLimits.Heartbeat <= PresenceLimits.DoubtAge;

    private void ReceiveCopy(RoomMembership membership, PresenceState received, KnownState known, TimeSpan age)
    {
        var (room, knownAge) = (membership.Room, _now - known.PublishedAt);
        bool isDoubt = age >= knownAge + PresenceLimits.Heartbeat;
        if (known.Speaker is { } speaker)
        {
            if (isDoubt) SchedulePublish(speaker, MinIntervalIn(room));
        }
        // When this node lost its last connection, it marked the state as almost expired, but told no peer. So accept the received copy as a new state.
        else if (known.ChangeNode.List is null) Accept(membership, received, known);
        else if (isDoubt)
        {
            known.PublishedAt = _now - age;
            room.Forward(known, membership);
        }
        // A connection has closed, so this node marked the state as almost expired, to make the session publish again.
        // But the sender still has the fresh state, so the session may have missed that signal too. Forward the marked state again.
        // Otherwise the session would stay hidden until its next heartbeat.
        else if (knownAge >= PresenceLimits.DoubtAge && IsFresh(age))
        {
            known.PublishedAt = _now - PresenceLimits.DoubtAge;
            room.Forward(known, null);
        }
    }

    private void Accept(RoomMembership membership, PresenceState received, KnownState? known)
    {
        var room = membership.Room;
        if (known?.Speaker is { } speaker)
        {
            ReplaceSession(speaker);
            known = null;
        }
        if (known is null && room.States.Count >= PresenceLimits.SessionsMax && !TryEvictFor(membership)) return;
        if (!TryFreeBytesFor(membership.Link, received.Value.Length + PresenceLimits.StateCost, known)) return;
        if (known is null) room.States.Add(received.Session, known = new(received.Session));
        Release(known);
        known.Set(received.When, received.Value.ToArray(), _now - TimeSpan.FromSeconds(received.Age));
        Hold(known, membership);
        room.Forward(known, membership);
    }

    // The following methods enforce the memory limits.

    // Evicts one presence state from an object that has the maximum number of sessions.
    // A live state is evicted only in favour of a connection that has delivered fewer states.
    // Without this rule, a cycle of full nodes would evict and forward the same states forever.
    private bool TryEvictFor(RoomMembership membership)
    {
        KnownState? victim = null;
        foreach (var state in membership.Room.States.Values)
        {
            if (state.Holder is not { } from) continue;
            if (!state.IsPresent(_now) && (state.HasExpired(_now) || from != membership))
            {
                victim = state;
                break;
            }
            if (from.StateCount > (victim?.Holder!.StateCount ?? membership.StateCount + 1)) victim = state;
        }
        if (victim is not null) Remove(victim);
        return victim is not null;
    }

    private bool TryFreeBytesFor(PresenceLink link, int cost, KnownState? replaced)
    {
        int extraBytes = cost - (replaced?.Holder is null ? 0 : replaced.Cost);
        while (Bytes + extraBytes > PresenceLimits.BytesMax)
        {
            var largest = _links.Values.Append(_departed).MaxBy(each => each.ShareBytes)!;
            if (largest.ShareBytes <= link.ShareBytes + cost || largest.Share.FirstOrDefault(state => state != replaced) is not { } oldest) return false;
            var room = oldest.Holder!.Room;
            Remove(oldest);
            NotifyWatchers(room);
        }
        return true;
    }

    private void Hold(KnownState state, RoomMembership membership)
    {
        state.Holder = membership;
        membership.StateCount++;
        membership.Link.Share.AddLast(state.ShareNode);
        membership.Link.ShareBytes += state.Cost;
        Bytes += state.Cost;
    }

    private void Release(KnownState state)
    {
        if (state.Holder is not { } membership) return;
        state.Holder = null;
        membership.StateCount--;
        membership.Link.Share.Remove(state.ShareNode);
        membership.Link.ShareBytes -= state.Cost;
        Bytes -= state.Cost;
    }

    private void Remove(KnownState state)
    {
        var room = state.Holder!.Room;
        Release(state);
        room.Withhold(state);
        room.States.Remove(state.Session);
    }

    // Returns the room that holds an object's presence. Starts to track the object if it has no room yet.
    private PresenceRoom Open(ContentHash id)
    {
        if (_rooms.TryGetValue(id, out var room)) return room;
        _effects.Enqueue(new PresenceEffect.Opened(id));
        return _rooms[id] = new(id, _departed, _now);
    }

    private RoomMembership GetOrAddMembership(PresenceRoom room, object name)
    {
        if (room.Memberships.TryGetValue(name, out var membership)) return membership;
        if (!_links.TryGetValue(name, out var link)) link = _links[name] = new(name);
        membership = room.Memberships[name] = new(room, link);
        link.RoomCount++;
        link.MarkPending(membership);
        ScheduleBatch(link);
        // Publish the local states again, because the peer may remember them as expired.
        foreach (var speaker in room.Speakers.Values) SchedulePublish(speaker, speaker.MinInterval);
        return membership;
    }

    private void RemoveMembership(RoomMembership membership)
    {
        membership.HasLeft = true;
        if (--membership.Link.RoomCount == 0) _links.Remove(membership.Link.Name);
    }

    private void SweepSoon()
    {
        if (_sweepAt == Never) _sweepAt = _now + SweepInterval;
    }

    private void Sweep()
    {
        _sweepAt = Never;
        foreach (var room in _rooms.Values.ToArray())
        {
            foreach (var state in room.States.Values.Where(IsForgotten).ToArray()) Remove(state);
            NotifyWatchers(room);
            if (room.HasLocalUsers && room.States.Count == room.Speakers.Count) continue;
            // Keep tracking an object for a while, even if it has no presence states.
            // Starting to track it again is expensive, because every connection is queried. A peer must not be able to trigger that repeatedly.
            if (room.States.Count > 0 || _now - room.OpenedAt < PresenceLimits.Retention) SweepSoon();
            else Close(room);
        }

        bool IsForgotten(KnownState state) => state.Speaker is null && _now - state.PublishedAt >= PresenceLimits.ExpiryAge + PresenceLimits.Retention;
    }

    private void Close(PresenceRoom room)
    {
        foreach (var membership in room.Memberships.Values) RemoveMembership(membership);
        _rooms.Remove(room.Id);
        _effects.Enqueue(new PresenceEffect.Closed(room.Id));
    }

    private void NotifyWatchers(PresenceRoom room)
    {
        if (room.Watchers.Count == 0 || !room.Refresh(_now)) return;
        foreach (var watcher in room.Watchers) _effects.Enqueue(new PresenceEffect.Show(watcher, room.PresentSessions));
    }

    private void Propagate(PresenceRoom room)
    {
        NotifyWatchers(room);
        if (!room.HasChanges) return;
        room.HasChanges = false;
        foreach (var membership in room.Memberships.Values)
        {
            membership.Link.MarkPending(membership);
            ScheduleBatch(membership.Link);
        }
    }

    private void ScheduleBatch(PresenceLink link)
    {
        if (link.IsSending || link.IsWaiting || !link.HasPendingChanges) return;
        link.IsWaiting = true;
        _waiting.Enqueue(link, link.NextBatchAt);
    }

    // Runs at the end of every input. It notifies subscribers, publishes and sends the states that are due, and sets the timer.
    private void Finish(PresenceRoom? changed = null)
    {
        if (changed is not null) Propagate(changed);
        if (_publishAt <= _now) PublishDue();
        while (_waiting.TryPeek(out var link, out var batchAt) && batchAt <= _now)
        {
            _waiting.Dequeue();
            link.IsWaiting = false;
            if (link.TakeBatch(_now) is { Count: > 0 } frames) _effects.Enqueue(new PresenceEffect.Send(link.Name, frames));
        }
        var next = Earlier(Earlier(_sweepAt, _publishAt), _waiting.TryPeek(out _, out var first) ? first : Never);
        if (next >= _armedFor) return;
        _armedFor = next;
        // Round up, because timers count whole milliseconds and an early timer would find nothing to do.
        _effects.Enqueue(new PresenceEffect.ArmTimer(TimeSpan.FromMilliseconds(Math.Max(1, Math.Ceiling((next - _now).TotalMilliseconds)))));
    }

    private static TimeSpan Earlier(TimeSpan one, TimeSpan other) => one < other ? one : other;

    private static readonly TimeSpan Never = TimeSpan.MaxValue;
    private static readonly TimeSpan SweepInterval = TimeSpan.FromSeconds(1);
}
