namespace Hhs.Groups;

/// <summary>Lists a roster's readers in the order of their admission. The work grows with the readers since a seal, and not with the earlier ones.</summary>
internal sealed class ReaderStays
{
    private readonly List<Reader> _ended = [];   // In the order in which they left.
    private List<Reader> _present = [];   // It keeps the ended stays until it is read, so that replaying a roster never searches it.
    private int _count;

    public IReadOnlyList<Reader> Present => _present.Count + _ended.Count == _count ? _present : _present = _present.FindAll(reader => reader.IsIn);

    public void Add(Reader reader)
    {
        reader.Order = _count++;
        _present.Add(reader);
    }

    public void End(Reader reader, int seal)
    {
        reader.Out = seal;
        _ended.Add(reader);
    }

    /// <summary>Returns the readers that were in at a seal.</summary>
    public List<Reader> At(int seal)
    {
        List<Reader> readers = [.. Present.TakeWhile(reader => reader.In <= seal)];
        int stayed = readers.Count;
        for (int at = _ended.Count - 1; at >= 0 && _ended[at].Out > seal; at--)
        {
            if (_ended[at].IsInAt(seal)) readers.Add(_ended[at]);
        }
        if (readers.Count > stayed) readers.Sort((one, other) => one.Order - other.Order);
        return readers;
    }
}
