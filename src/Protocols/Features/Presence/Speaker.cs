using Hhs.Model.Json;

namespace Hhs.Protocols.Presence;

/// <summary>A local page or handle that publishes its presence in one object.</summary>
internal sealed class Speaker(PresenceRoom room, PresenceSession name)
{
    public PresenceRoom Room => room;

    public PresenceSession Name => name;

    /// <summary>The last published state of the speaker's current session.</summary>
    public KnownState State { get; set; } = null!;

    /// <summary>The value to publish. Null means that the speaker has left.</summary>
    public Literal.Map? Value { get; set; }

    /// <summary>
    /// The speaker as local watchers see it, or null if it has left. A new value appears at once, even if the rate limit delays publishing it.
    /// </summary>
    public PresentSession? LocalView
    {
        get
        {
            if (Value is null) return null;
            bool isSame = field is not null && field.Session == State.Session && ReferenceEquals(field.Value, Value);
            return isSame ? field : field = new(State.Session, name, Value);
        }
    }

    /// <summary>The time of the last publication, or null before the first.</summary>
    public TimeSpan? PublishedAt { get; set; }

    /// <summary>The minimum interval before a change is published. It depends on the number of sessions at the last publication.</summary>
    public TimeSpan MinInterval { get; set; }

    /// <summary>The time of the next publication.</summary>
    public TimeSpan DueAt { get; set; } = TimeSpan.MaxValue;
}
