using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types.Sealed;

namespace Hhs.Protocols.Presence;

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
    private readonly Dictionary<ContentHash, Room> _rooms = [];
    private readonly Dictionary<object, PresenceLink> _links = [];
    private readonly List<Speaker> _speakers = [];
    private readonly PresenceLink _departed = new("departed");
    private readonly PriorityQueue<PresenceLink, TimeSpan> _waiting = new();
    private readonly Queue<PresenceEffect> _effects = new();
    private TimeSpan _now, _speakAt = Never, _sweepAt = Never, _armedFor = Never;

    /// <summary>The total size of the stored states in bytes, without those of local speakers.</summary>
    public int Bytes { get; private set; }

    /// <summary>Takes the next effect to perform. Returns false if there is none.</summary>
    public bool TryTake([MaybeNullWhen(false)] out PresenceEffect effect) => _effects.TryDequeue(out effect);

    /// <summary>Handles a request from a local page or handle.</summary>
    public void Asked(PresenceRequest request, TimeSpan now)
    {
        _now = now;
        Finish(request switch
        {
            PresenceRequest.Leave(var id, var speaker) => Leave(id, speaker),
            PresenceRequest.Rekey(var id, var keys) => _rooms.GetValueOrDefault(id) is { IsUsedHere: true } room ? Rekey(room, keys) : null,
            PresenceRequest.Say(var id, var speaker, var value, var keys) => Say(Rekey(Open(id), keys), speaker, value),
            PresenceRequest.Unwatch(var id, var watcher) => Unwatch(id, watcher),
            PresenceRequest.Watch(var id, var watcher, var keys) => Watch(Rekey(Open(id), keys), watcher),
            _ => throw new UnreachableException(request.GetType().Name),
        });
    }

    /// <summary>Adds a link that supports presence to an object. Does nothing if the link was already added or the object is not tracked.</summary>
    public void Joined(object link, ContentHash id, TimeSpan now)
    {
        _now = now;
        if (!_rooms.TryGetValue(id, out var room)) return;
        SeatIn(room, link);
        Finish(room);
    }

    /// <summary>Removes a link from an object, because the link has closed or has stopped syncing the object.</summary>
    public void Left(object link, ContentHash id, TimeSpan now)
    {
        _now = now;
        if (!_rooms.TryGetValue(id, out var room) || !room.Seats.Remove(link, out var seat)) return;
        foreach (var state in room.States.Values)
        {
            if (state.From != seat) continue;
            Release(state);
            Hold(state, room.Departed);
            if (!state.IsThere(now)) continue;
            if (now - state.SaidAt < PresenceLimits.DoubtAge) state.SaidAt = now - PresenceLimits.DoubtAge;
            // A page that loses its only link does not forward its doubts. They would make every other session publish again when the page reconnects.
            if (room.Seats.Count == 0) room.Withhold(state);
            else room.PassOn(state, null);
        }
        Vacate(seat);
        Finish(room);
    }

    /// <summary>Handles a frame from a link that syncs the frame's object. Values are copied, so the caller may reuse the frame's buffer.</summary>
    public void Heard(object link, PresenceFrame frame, TimeSpan now)
    {
        _now = now;
        if (_links.TryGetValue(link, out var known) && !known.TryHear(frame.States.Count, now))
        {
            if (known.TryCharge(now)) _effects.Enqueue(new PresenceEffect.Charge(link, new(RejectCode.OverLimit, "too many presence states")));
            return;
        }
        var room = Open(frame.Object);
        var seat = SeatIn(room, link);
        if (known is null) seat.Link.TryHear(frame.States.Count, now);
        foreach (var state in frame.States) Hear(seat, state);
        SweepSoon();
        Finish(room);
    }

    /// <summary>Records that a link's last batch of frames has been sent.</summary>
    public void Drained(object link, TimeSpan now)
    {
        _now = now;
        if (!_links.TryGetValue(link, out var drained)) return;
        drained.IsSending = false;
        LineUp(drained);
        Finish();
    }

    public void TimerFired(TimeSpan now)
    {
        (_now, _armedFor) = (now, Never);
        if (_speakAt <= now) SpeakAllThatIsDue();
        if (_sweepAt <= now) Sweep();
        Finish();
    }

    // Local speakers and watchers

    private long Date => (timeAtZero + _now).ToUnixTimeMilliseconds();

    private Room Say(Room room, PresenceSession name, Literal.Map value)
    {
        if (!room.Speakers.TryGetValue(name, out var speaker))
        {
            _speakers.Add(speaker = room.Speakers[name] = new(room, name));
            // A page keeps its session when another tab takes over the store, so that peers do not see the page twice.
            bool isTaken = room.States.TryGetValue(name, out var known) && known.When > Date;
            TakeSession(speaker, isTaken ? PresenceSession.Make(random) : name);
        }
        if (value.Equals(speaker.Value)) return room;
        speaker.Value = value;
        SpeakAfter(speaker, speaker.Pause);
        return room;
    }

    private Room? Leave(ContentHash id, PresenceSession name)
    {
        if (!_rooms.TryGetValue(id, out var room) || !room.Speakers.TryGetValue(name, out var speaker)) return null;
        speaker.Value = null;
        SpeakAfter(speaker, PresenceLimits.SayPause);
        return room;
    }

    private Room Watch(Room room, IPresenceWatcher watcher)
    {
        Show(room);
        room.Watchers.Add(watcher);
        room.Look(_now);
        _effects.Enqueue(new PresenceEffect.Show(watcher, room.Shown));
        return room;
    }

    private Room? Unwatch(ContentHash id, IPresenceWatcher watcher)
    {
        if (_rooms.TryGetValue(id, out var room) && room.Watchers.Remove(watcher)) OneUserLess(room);
        return null;
    }

    private void OneUserLess(Room room)
    {
        if (!room.IsUsedHere) room.Keys = null;
        SweepSoon();
    }

    private Room Rekey(Room room, PresenceKeys? keys)
    {
        var before = room.Keys;
        // Ignore outdated keys, because replies to different handles can arrive out of order.
        if (keys is null || keys.Number <= before?.Number) return room;
        room.Keys = keys;
        if (keys.HasEpochsOf(before)) return room;
        foreach (var state in room.States.Values) state.ReadAgain();
        foreach (var speaker in room.Speakers.Values) SpeakAfter(speaker, LeastPauseIn(room));
        return room;
    }

    private void TakeSession(Speaker speaker, PresenceSession session)
    {
        var room = speaker.Room;
        if (!room.States.TryGetValue(session, out var state)) room.States.Add(session, state = new(session));
        Release(state);
        (state.Speaker, speaker.State) = (speaker, state);
    }

    // Switches to a new session, because another node has published under the current one.
    // Replying with a later timestamp would not work if that node has used the maximum timestamp.
    private void GiveUpSession(Speaker speaker)
    {
        speaker.Room.Withhold(speaker.State);
        speaker.Room.States.Remove(speaker.State.Session);
        TakeSession(speaker, PresenceSession.Make(random));
        SpeakAfter(speaker, speaker.Pause);
    }

    private void SpeakAfter(Speaker speaker, TimeSpan pause)
    {
        speaker.DueAt = Earlier(speaker.DueAt, speaker.SpokeAt + pause ?? _now);
        _speakAt = Earlier(_speakAt, speaker.DueAt);
    }

    private void SpeakAllThatIsDue()
    {
        Speaker[] due = [.. _speakers.Where(speaker => speaker.DueAt <= _now)];
        foreach (var speaker in due) Speak(speaker);
        foreach (var room in due.Select(speaker => speaker.Room).Distinct()) Spread(room);
        _speakAt = _speakers.Aggregate(Never, (first, speaker) => Earlier(first, speaker.DueAt));
    }

    private void Speak(Speaker speaker)
    {
        var (room, state) = (speaker.Room, speaker.State);
        long when = Math.Max(Date, state.When + 1);
        byte[] value = ValueOf(speaker, when);
        // If no encryption key is available, publish the empty "gone" value once, and then nothing.
        if (value.Length > 0 || state.Value.Length > 0)
        {
            state.Set(when, value, _now);
            room.PassOn(state, null);
        }
        var forCrowd = PresenceLimits.SayPauseForEach * room.States.Values.Count(each => each.IsThere(_now));
        (speaker.SpokeAt, speaker.DueAt) = (_now, _now + PresenceLimits.Heartbeat);
        speaker.Pause = forCrowd > LeastPauseIn(room) ? forCrowd : LeastPauseIn(room);
        if (speaker.Value is not null) return;
        state.Speaker = null;
        Hold(state, room.Departed);
        room.Speakers.Remove(speaker.Name);
        _speakers.Remove(speaker);
        OneUserLess(room);
    }

    private byte[] ValueOf(Speaker speaker, long when)
    {
        if (speaker.Value is null) return [];
        byte[] json = JsonText.Write(speaker.Value);
        if (speaker.Room.Keys is not { } keys) return json;
        return keys.Seal(speaker.Room.Id, PresenceFrame.NameOf(speaker.State.Session, when), json, random) ?? [];
    }

    private static TimeSpan LeastPauseIn(Room room) => room.Keys is null ? PresenceLimits.SayPause : PresenceLimits.PrivateSayPause;

    // States received from peers

    private void Hear(Seat seat, PresenceState heard)
    {
        var (room, age) = (seat.Room, TimeSpan.FromSeconds(heard.Age));
        if (age >= PresenceLimits.EndAge) return;
        room.States.TryGetValue(heard.Session, out var known);
        if (known is null || heard.When > known.When) Take(seat, heard, known);
        else if (heard.When == known.When) HearCopy(seat, heard, known, age);
        else if (known.Speaker is null && known.HasEnded(_now) && IsFresh(age)) RepeatAsGone(known);
    }

    // Floods an expired state again as a "gone" doubt. Its timestamp may be forged, and may have expired before the real session received it.
    // Unless that session learns of it, the session's own states would be ignored for as long as the forged timestamp is remembered.
    private void RepeatAsGone(KnownState known)
    {
        var seat = known.From!;
        Release(known);
        known.Set(known.When, [], _now - PresenceLimits.DoubtAge);
        Hold(known, seat);
        seat.Room.PassOn(known, null);
    }

    // Returns true if a state of this age is young enough that a doubt would override it.
    private static bool IsFresh(TimeSpan age) => age + PresenceLimits.Heartbeat <= PresenceLimits.DoubtAge;

    private void HearCopy(Seat seat, PresenceState heard, KnownState known, TimeSpan age)
    {
        var (room, knownAge) = (seat.Room, _now - known.SaidAt);
        bool isDoubt = age >= knownAge + PresenceLimits.Heartbeat;
        if (known.Speaker is { } speaker)
        {
            if (isDoubt) SpeakAfter(speaker, LeastPauseIn(room));
        }
        else if (known.InRoom.List is null) Take(seat, heard, known);   // No peer has received this node's doubt, so treat the copy as new.
        else if (isDoubt)
        {
            known.SaidAt = _now - age;
            room.PassOn(known, seat);
        }
        // The sender has missed this node's doubt, and the session may have missed it too.
        // Repeat the doubt, because the session would otherwise stay hidden until its next heartbeat.
        else if (knownAge >= PresenceLimits.DoubtAge && IsFresh(age))
        {
            known.SaidAt = _now - PresenceLimits.DoubtAge;
            room.PassOn(known, null);
        }
    }

    private void Take(Seat seat, PresenceState heard, KnownState? known)
    {
        var room = seat.Room;
        if (known?.Speaker is { } speaker)
        {
            GiveUpSession(speaker);
            known = null;
        }
        if (known is null && room.States.Count >= PresenceLimits.SessionsMax && !TryMakeRoomFor(seat)) return;
        if (!TryFreeBytesFor(seat.Link, heard.Value.Length + PresenceLimits.StateCost, known)) return;
        if (known is null) room.States.Add(heard.Session, known = new(heard.Session));
        Release(known);
        known.Set(heard.When, heard.Value.ToArray(), _now - TimeSpan.FromSeconds(heard.Age));
        Hold(known, seat);
        room.PassOn(known, seat);
    }

    // Memory limits

    // Evicts one state from a full room. A live state is evicted only for a link that has delivered fewer states.
    // Otherwise a cycle of full nodes would forward the same states forever.
    private bool TryMakeRoomFor(Seat seat)
    {
        KnownState? victim = null;
        foreach (var state in seat.Room.States.Values)
        {
            if (state.From is not { } from) continue;
            if (!state.IsThere(_now) && (state.HasEnded(_now) || from != seat))
            {
                victim = state;
                break;
            }
            if (from.Brought > (victim?.From!.Brought ?? seat.Brought + 1)) victim = state;
        }
        if (victim is not null) Forget(victim);
        return victim is not null;
    }

    private bool TryFreeBytesFor(PresenceLink link, int cost, KnownState? replaced)
    {
        int more = cost - (replaced?.From is null ? 0 : replaced.Cost);
        while (Bytes + more > PresenceLimits.BytesMax)
        {
            var most = _links.Values.Append(_departed).MaxBy(each => each.ShareBytes)!;
            if (most.ShareBytes <= link.ShareBytes + cost || most.Share.FirstOrDefault(state => state != replaced) is not { } oldest) return false;
            var room = oldest.From!.Room;
            Forget(oldest);
            Show(room);
        }
        return true;
    }

    private void Hold(KnownState state, Seat seat)
    {
        state.From = seat;
        seat.Brought++;
        seat.Link.Share.AddLast(state.InShare);
        seat.Link.ShareBytes += state.Cost;
        Bytes += state.Cost;
    }

    private void Release(KnownState state)
    {
        if (state.From is not { } seat) return;
        state.From = null;
        seat.Brought--;
        seat.Link.Share.Remove(state.InShare);
        seat.Link.ShareBytes -= state.Cost;
        Bytes -= state.Cost;
    }

    private void Forget(KnownState state)
    {
        var room = state.From!.Room;
        Release(state);
        room.Withhold(state);
        room.States.Remove(state.Session);
    }

    // Rooms and their links

    private Room Open(ContentHash id)
    {
        if (_rooms.TryGetValue(id, out var room)) return room;
        _effects.Enqueue(new PresenceEffect.Opened(id));
        return _rooms[id] = new(id, _departed, _now);
    }

    private Seat SeatIn(Room room, object name)
    {
        if (room.Seats.TryGetValue(name, out var seat)) return seat;
        if (!_links.TryGetValue(name, out var link)) link = _links[name] = new(name);
        seat = room.Seats[name] = new(room, link);
        link.Seats++;
        link.FallBehind(seat);
        LineUp(link);
        // Publish the local states again, because the peer may remember them as expired.
        foreach (var speaker in room.Speakers.Values) SpeakAfter(speaker, speaker.Pause);
        return seat;
    }

    private void Vacate(Seat seat)
    {
        seat.HasLeft = true;
        if (--seat.Link.Seats == 0) _links.Remove(seat.Link.Name);
    }

    private void SweepSoon()
    {
        if (_sweepAt == Never) _sweepAt = _now + SweepPause;
    }

    private void Sweep()
    {
        _sweepAt = Never;
        foreach (var room in _rooms.Values.ToArray())
        {
            foreach (var state in room.States.Values.Where(IsForgotten).ToArray()) Forget(state);
            Show(room);
            if (room.IsUsedHere && room.States.Count == room.Speakers.Count) continue;
            // Keep an empty room for a while. Opening a room queries every connection, so a peer must not be able to trigger that repeatedly.
            if (room.States.Count > 0 || _now - room.OpenedAt < PresenceLimits.Memory) SweepSoon();
            else Close(room);
        }

        bool IsForgotten(KnownState state) => state.Speaker is null && _now - state.SaidAt >= PresenceLimits.EndAge + PresenceLimits.Memory;
    }

    private void Close(Room room)
    {
        foreach (var seat in room.Seats.Values) Vacate(seat);
        _rooms.Remove(room.Id);
        _effects.Enqueue(new PresenceEffect.Closed(room.Id));
    }

    // Effects

    private void Show(Room room)
    {
        if (room.Watchers.Count == 0 || !room.Look(_now)) return;
        foreach (var watcher in room.Watchers) _effects.Enqueue(new PresenceEffect.Show(watcher, room.Shown));
    }

    private void Spread(Room room)
    {
        Show(room);
        if (!room.HasNews) return;
        room.HasNews = false;
        foreach (var seat in room.Seats.Values)
        {
            seat.Link.FallBehind(seat);
            LineUp(seat.Link);
        }
    }

    private void LineUp(PresenceLink link)
    {
        if (link.IsSending || link.IsWaiting || !link.IsBehind) return;
        link.IsWaiting = true;
        _waiting.Enqueue(link, link.TurnAt);
    }

    // Runs at the end of every input: notifies watchers, publishes and sends the states that are due, and sets the timer.
    private void Finish(Room? changed = null)
    {
        if (changed is not null) Spread(changed);
        if (_speakAt <= _now) SpeakAllThatIsDue();
        while (_waiting.TryPeek(out var link, out var turnAt) && turnAt <= _now)
        {
            _waiting.Dequeue();
            link.IsWaiting = false;
            if (link.TakeTurn(_now) is { Count: > 0 } frames) _effects.Enqueue(new PresenceEffect.Send(link.Name, frames));
        }
        var next = Earlier(Earlier(_sweepAt, _speakAt), _waiting.TryPeek(out _, out var first) ? first : Never);
        if (next >= _armedFor) return;
        _armedFor = next;
        // Round up, because timers count whole milliseconds and an early timer would find nothing to do.
        _effects.Enqueue(new PresenceEffect.ArmTimer(TimeSpan.FromMilliseconds(Math.Max(1, Math.Ceiling((next - _now).TotalMilliseconds)))));
    }

    private static TimeSpan Earlier(TimeSpan one, TimeSpan other) => one < other ? one : other;

    private static readonly TimeSpan Never = TimeSpan.MaxValue;
    private static readonly TimeSpan SweepPause = TimeSpan.FromSeconds(1);
}
