namespace Hhs.Protocols;

/// <summary>A local publisher of presence in one object: a web page or an object handle.</summary>
internal sealed class Speaker(PresenceRoom room, PresenceSession name)
{
    public PresenceRoom Room => room;

    public PresenceSession Name => name;

    /// <summary>The presence state that this publisher last published under its current session id.</summary>
    public KnownState State { get; set; } = null!;

    /// <summary>The presence value to publish. Null means that the publisher has left.</summary>
    public Literal.Map? Value { get; set; }

    /// <summary>
    /// This publisher's session and value as local subscribers see them, or null if it has left.
    /// A new value appears here at once, even if the rate limit delays sending it to peers.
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

    /// <summary>
    /// The minimum time from the last publication until a changed value is published.
    /// It grows with the number of sessions that were present at the last publication.
    /// </summary>
    public TimeSpan MinInterval { get; set; }

    /// <summary>The time of the next publication.</summary>
    public TimeSpan DueAt { get; set; } = TimeSpan.MaxValue;
}
