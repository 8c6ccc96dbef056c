using Hhs.Model.Hashing;
using Hhs.Model.Types.Sealed;

namespace Hhs.Protocols.Presence;

/// <summary>Presence of one object: its states, its links, and who speaks and watches here.</summary>
internal sealed class Room
{
    private readonly LinkedList<KnownState> _byChange = new();
    private long _changes;

    /// <param name="id">The object.</param>
    /// <param name="departed">Stands for all links that have ended.</param>
    /// <param name="now">The time.</param>
    public Room(ContentHash id, PresenceLink departed, TimeSpan now) => (Id, Departed, OpenedAt) = (id, new(this, departed), now);

    public ContentHash Id { get; }

    public TimeSpan OpenedAt { get; }

    /// <summary>In the order of their coming.</summary>
    public OrderedDictionary<PresenceSession, KnownState> States { get; } = [];

    public Dictionary<object, Seat> Seats { get; } = [];

    /// <summary>Has the states whose link or speaker has left.</summary>
    public Seat Departed { get; }

    public Dictionary<PresenceSession, Speaker> Speakers { get; } = [];

    public List<IPresenceWatcher> Watchers { get; } = [];

    /// <summary>Those of a private object, while it is used here.</summary>
    public PresenceKeys? Keys { get; set; }

    /// <summary>The last news for the watchers.</summary>
    public IReadOnlyList<Present> Shown { get; private set; } = [];

    public bool IsUsedHere => Speakers.Count + Watchers.Count > 0;

    /// <summary>Whether there is a change that the links were not lined up for.</summary>
    public bool HasNews { get; set; }

    /// <summary>A state is to be sent to all links but its teller.</summary>
    public void PassOn(KnownState state, Seat? teller)
    {
        Withhold(state);
        _byChange.AddLast(state.InRoom);
        (state.Change, state.Teller, HasNews) = (++_changes, teller, true);
    }

    /// <summary>A state is to be sent to nobody.</summary>
    public void Withhold(KnownState state)
    {
        if (state.InRoom.List is not null) _byChange.Remove(state.InRoom);
    }

    /// <summary>The states that a link was not sent yet, the longest waiting first, as far as there is room for them.</summary>
    public List<PresenceState> TakeNews(Seat seat, int bytesMax, int statesMax, TimeSpan now, out bool hasMore)
    {
        LinkedListNode<KnownState>? next = null;
        for (var node = _byChange.Last; node is not null && node.Value.Change > seat.Sent; node = node.Previous) next = node;
        List<PresenceState> news = [];
        for (; next is not null; next = next.Next)
        {
            var state = next.Value;
            if (state.Teller != seat && !state.HasEnded(now))
            {
                var sent = state.ToSend(now);
                if (sent.Length > bytesMax || news.Count == statesMax) break;
                bytesMax -= sent.Length;
                news.Add(sent);
            }
            seat.Sent = state.Change;
        }
        hasMore = next is not null;
        return news;
    }

    /// <summary>Works out <see cref="Shown"/>; false if it stays as it is.</summary>
    public bool Look(TimeSpan now)
    {
        List<Present> people = [];
        foreach (var state in States.Values) if (state.Shown(Id, Keys, now) is { } one) people.Add(one);
        if (people.SequenceEqual(Shown, ReferenceEqualityComparer.Instance)) return false;
        Shown = people;
        return true;
    }
}
