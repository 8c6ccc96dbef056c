namespace Hhs.Peer;

/// <summary>Tells why the current code calls the peer, also after an await. A mark lasts until its async method or task ends.</summary>
internal sealed class CallCauses
{
    private readonly AsyncLocal<object> _cause = new();
    private readonly object _write = new();
    private volatile object _pause = new();

    /// <summary>Whether the call is a step of a write.</summary>
    public bool IsWrite => _cause.Value == _write;

    /// <summary>Whether <see cref="HhsPeer.PausedChanged"/> has caused the call.</summary>
    /// <remarks>A page renders on that event, and its components read. If they took the store, the other tab would pause, render and read in turn.</remarks>
    public bool IsReaction => _cause.Value == _pause;

    public void MarkWrite() => _cause.Value = _write;

    public void MarkReaction() => _cause.Value = _pause;

    /// <summary>Removes the marks of all reactions. A timer or loop that a handler has started would otherwise keep its mark forever.</summary>
    public void EndReactions() => _pause = new();
}
