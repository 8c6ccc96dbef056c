using System.Diagnostics;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types.Sealed;

namespace Hhs.Protocols.Presence;

// The pages and handles of this node: what they say, when, and under which key.
internal sealed partial class PresenceMachine
{
    private readonly List<Speaker> _speakers = [];
    private TimeSpan _speakAt = Never;

    /// <summary>A page or handle of this node asks for something.</summary>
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

    private long Date => (timeAtZero + _now).ToUnixTimeMilliseconds();

    private Room Say(Room room, PresenceSession name, Literal.Map value)
    {
        if (!room.Speakers.TryGetValue(name, out var speaker))
        {
            _speakers.Add(speaker = room.Speakers[name] = new(room, name));
            // A page keeps its session when another tab takes over the store, so that nobody sees it twice.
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
        if (keys is null || keys.Number <= before?.Number) return room;   // answers to different handles can overtake one another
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

    // Somebody else has spoken in the session. Answering with a still later time would lose against the last time there is.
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
        // Without a key, "gone" is said once, and then nothing.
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
}
