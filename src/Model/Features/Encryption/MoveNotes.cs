namespace Hhs.Model;

/// <summary>The decrypted announcements that a new object replaces a private object.</summary>
internal sealed class MoveNotes(PrivateObject obj)
{
    // Each inner dictionary maps the entry's number in the encrypted log to the new object's id.
    private readonly Dictionary<string, Dictionary<int, ContentHash>> _byAuthor = [];

    /// <summary>An owner can announce that a new object replaces this one. This lists each new object, and the device that announced it.</summary>
    /// <remarks>
    /// An announcement counts only while its author is a device of an owner. So revoking a stolen device also cancels an announcement by the thief.
    /// </remarks>
    public IReadOnlyList<(ContentHash To, string Author)> Moves
    {
        get
        {
            if (_byAuthor.Count == 0) return [];
            var known = obj.Scope.Log.FrontierVersion;
            var judge = obj.JudgeFrom(known);
            // Every write reads this property, and a removed member can announce with many devices. So look only at the owners' devices.
            var devices = obj.Owners.Keys.SelectMany(owner => obj.DevicesNamedBy(owner, known).Append(owner));
            var authors = devices.Where(device => _byAuthor.ContainsKey(device) && judge.Of(device, known) == Right.Own);
            var notes = authors.SelectMany(author => _byAuthor[author]).OrderBy(note => note.Key);
            return [.. notes.DistinctBy(note => note.Value).Select(note => (note.Value, obj.AuthorOf(note.Key)))];
        }
    }

    /// <summary>Returns the number of the first entry in which a device has announced a new object.</summary>
    public int EntryOf(ContentHash to, string author) => _byAuthor[author].Where(note => note.Value == to).Min(note => note.Key);

    public void Add(int entry, ContentHash to)
    {
        string author = obj.AuthorOf(entry);
        if (!_byAuthor.TryGetValue(author, out var notes)) _byAuthor.Add(author, notes = []);
        notes[entry] = to;
    }

    public void Save(SnapshotWriter writer)
    {
        writer.WriteInt(_byAuthor.Values.Sum(notes => notes.Count));
        foreach (var (entry, to) in _byAuthor.Values.SelectMany(notes => notes))
        {
            writer.WriteInt(entry);
            writer.WriteHash(to);
        }
    }

    public void Restore(SnapshotReader reader)
    {
        for (int count = reader.ReadInt(); count > 0; count--) Add(reader.ReadInt(), reader.ReadHash());
    }
}
