namespace Hhs.Groups;

/// <summary>The local cache of all that follows from the sealed logs, so that a start reads only the newer blocks. Any part may be thrown away.</summary>
internal sealed class GroupSnapshot
{
    private readonly SnapshotReader _items;
    private readonly FieldReader _fields;

    public GroupSnapshot(ReadOnlyMemory<byte> bytes)
    {
        _items = new(bytes);
        _fields = new(_items.ReadBytes());
    }

    /// <summary>Returns a snapshot. The reader then goes on with the saved items, which need less memory.</summary>
    public static byte[] Save(GroupParts parts, IMapIndexSource? indexes)
    {
        var (fields, reader) = (new FieldWriter(), parts.Reader);
        parts.Logs.RosterLog.Save(fields);
        parts.Logs.Diary.SaveDeferred(fields);
        parts.Logs.Chapters.Save(fields);
        fields.Flag(reader.Final is not null);
        if (reader.Final is { } read)
        {
            read.Place.Write(fields.Hash(parts.Loader.Origin!.File)).Hash(reader.At).List(reader.Guesses, guess => fields.Hash(guess.Key).Hash(guess.Value));
            fields.Bytes(read.State.Numbers.Rows.Span).Bytes(read.Start.Numbers.Rows.Span);
            parts.Clock.Save(fields);
        }

        var writer = new SnapshotWriter();
        writer.WriteBytes(fields.Written);
        if (reader.Final is not { } final) return writer.ToArray();
        var saved = ItemsSnapshot.Save(writer, [final.State.Items, final.Start.Items], indexes);
        (final.State, final.Start) = (final.State with { Items = saved[0] }, final.Start with { Items = saved[1] });
        return writer.ToArray();
    }

    public bool TryRestoreRoster(RosterLog roster) => roster.TryRestore(_fields);

    /// <summary>Call it after the roster, and before anything reads the diary.</summary>
    public void RestoreDiary(Diary diary) => diary.RestoreDeferred(_fields);

    /// <summary>Restores the rest, after the diary. The state is left out if the device has loaded another base since.</summary>
    public void Restore(GroupParts parts, bool isSameLine)
    {
        parts.Logs.Chapters.Restore(_fields);
        if (!isSameLine) parts.Logs.Chapters.Reload();
        if (!_fields.Flag() || _fields.Hash() != parts.Loader.Origin?.File) return;
        var (place, at) = (ChapterPlace.Read(_fields), _fields.Hash());
        var guesses = _fields.List(() => (Chapter: _fields.Hash(), Key: _fields.Hash()));
        var (numbers, startNumbers) = (new DeviceNumbers(_fields.Bytes()), new DeviceNumbers(_fields.Bytes()));

        // After a takeover since the snapshot, the diary has the outcome of a rewind that the snapshot would repeat.
        if (!isSameLine || parts.Logs.Roster.FindChapter(place.ChapterId) is not { } chapter) return;

        // The user may have left that branch of the chapter since, although its copy is still here.
        if (!parts.Logs.Chapters.Reaches(chapter, place)) return;
        var items = ItemsSnapshot.Restore(_items);
        foreach (var (guessed, key) in guesses) parts.Reader.Guesses.Add(guessed, key);
        parts.Reader.At = at;
        parts.Reader.Replace(new(place.ChapterId, new(items[1], startNumbers)) { State = new(items[0], numbers), Place = place }, isRewind: false);
        parts.Clock.Restore(_fields);
    }
}
