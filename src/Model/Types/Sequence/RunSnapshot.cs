namespace Hhs.Model.Types.Sequence;

/// <summary>Elements shown at a version behind the frontier. Nobody asks about a place that came later.</summary>
internal abstract class RunSnapshot
{
    public abstract int Count { get; }

    /// <summary>Whether it has to be made anew, since the log has grown.</summary>
    public virtual bool IsStale => false;

    public abstract int PlaceAt(int index);

    public abstract bool IsShown(int place);

    public abstract int ShownBefore(int place);
}
