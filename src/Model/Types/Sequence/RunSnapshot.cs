namespace Hhs.Model;

/// <summary>
/// The visible elements of a list or text at an earlier version.
/// Callers must not ask about elements that were inserted or moved after this snapshot was built.
/// </summary>
internal abstract class RunSnapshot
{
    public abstract int Count { get; }

    /// <summary>True if the snapshot must be rebuilt because the log has grown.</summary>
    public virtual bool IsStale => false;

    public abstract int PlaceAt(int index);

    public abstract bool IsVisible(int place);

    public abstract int VisibleBefore(int place);
}
