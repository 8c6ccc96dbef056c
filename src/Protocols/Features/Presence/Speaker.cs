using Hhs.Model.Json;

namespace Hhs.Protocols.Presence;

/// <summary>A page or handle of this node that shows itself in a room.</summary>
internal sealed class Speaker(Room room, PresenceSession name)
{
    public Room Room => room;

    public PresenceSession Name => name;

    /// <summary>The state that it has sent last, in the session that it has now.</summary>
    public KnownState State { get; set; } = null!;

    /// <summary>The value to send; null for "gone".</summary>
    public Literal.Map? Value { get; set; }

    /// <summary>The speaker as this node shows it: with its value at once, also where that has to wait before it is said.</summary>
    public Present? Shown
    {
        get
        {
            if (Value is null) return null;
            bool isSame = field is not null && field.Session == State.Session && ReferenceEquals(field.Value, Value);
            return isSame ? field : field = new(State.Session, name, Value);
        }
    }

    /// <summary>When it has spoken last; null before the first time.</summary>
    public TimeSpan? SpokeAt { get; set; }

    /// <summary>The pause before it says a change, as the crowd was when it spoke last.</summary>
    public TimeSpan Pause { get; set; }

    /// <summary>When it speaks next.</summary>
    public TimeSpan DueAt { get; set; } = TimeSpan.MaxValue;
}
