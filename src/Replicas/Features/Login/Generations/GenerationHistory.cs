namespace Hhs.Replicas;

/// <summary>The server's facts about a generation, which devices keep for it. A restored server needs them to take that generation back.</summary>
/// <param name="State">The name's state, without a pending step.</param>
/// <param name="Time">The time when the server made this record, in Unix milliseconds.</param>
/// <param name="CompleteFrom">The oldest generation that <paramref name="Forgotten"/> describes. Older ones are left out, to bound the size.</param>
/// <param name="Forgotten">The generations whose items were copied into this one, the newest first.</param>
internal sealed record GenerationHistory(NameGeneration State, long Time, long CompleteFrom, IReadOnlyList<ForgottenGeneration> Forgotten)
{
    /// <summary>The last entry of the copied items, or null if the generation began empty.</summary>
    public ContentHash? LastCopied => FeedCursor.Parse(State.CopyEnd)?.Last;

    /// <summary>Builds a record of the newest generations that fit.</summary>
    /// <param name="state">The name's state.</param>
    /// <param name="time">The present time.</param>
    /// <param name="completeFrom">The oldest generation whose writers the server knows.</param>
    /// <param name="forgotten">The generations since the name's origin, the newest first.</param>
    public static GenerationHistory Of(NameGeneration state, long time, long completeFrom, IEnumerable<ForgottenGeneration> forgotten)
    {
        var (kept, bytes) = (new List<ForgottenGeneration>(), 0);
        foreach (var generation in forgotten)
        {
            bytes += generation.Writers.Values.Sum(writer => WriterBytes + (HashBytes * writer.Entries.Count));
            bytes += HashBytes * generation.Landmarks.Count;
            if (bytes > BytesMax || kept.Count == GenerationsMax)
                return new(state, time, Math.Max(completeFrom, kept.LastOrDefault()?.Number ?? state.Number), kept);
            kept.Add(generation);
        }
        return new(state, time, completeFrom, kept);
    }

    /// <summary>Returns true if a generation with the same origin is an ancestor of this one, or is too old to tell.</summary>
    public bool DescendsFrom(long generation) =>
        generation == State.Origin || generation < CompleteFrom || Forgotten.Any(each => each.Number == generation);

    public byte[] ToBytes()
    {
        using var bytes = new MemoryStream();
        using var writer = new BinaryWriter(bytes);
        foreach (long number in (long[])[State.Number, State.Origin, Time, CompleteFrom]) writer.Write(number);
        writer.Write(State.PreviousEnd);
        writer.Write(State.CopyEnd);
        writer.Write(Forgotten.Count);
        foreach (var generation in Forgotten)
        {
            writer.Write(generation.Number);
            writer.Write(generation.Writers.Count);
            foreach (var (key, last) in generation.Writers)
            {
                writer.Write(key.Hash.ToBytes());
                writer.Write(last.Time ?? NoTime);
                writer.Write(last.Entries.Count);
                foreach (var entry in last.Entries) writer.Write(entry.ToBytes());
            }
        }
        // The landmarks come last, so that earlier releases skip them.
        foreach (var generation in Forgotten.Any(each => each.Landmarks.Count > 0) ? Forgotten : [])
        {
            writer.Write(generation.Landmarks.Count);
            foreach (var entry in generation.Landmarks) writer.Write(entry.ToBytes());
        }
        return bytes.ToArray();
    }

    /// <summary>Reads bytes that this server has written.</summary>
    public static GenerationHistory Read(byte[] bytes)
    {
        using var reader = new BinaryReader(new MemoryStream(bytes));
        var (number, origin, time, completeFrom) = (reader.ReadInt64(), reader.ReadInt64(), reader.ReadInt64(), reader.ReadInt64());
        var state = new NameGeneration { Number = number, Origin = origin, PreviousEnd = reader.ReadString(), CopyEnd = reader.ReadString() };
        var forgotten = ReadList(() => new ForgottenGeneration(reader.ReadInt64(), ReadList(ReadWriter).ToDictionary()));
        if (reader.BaseStream.Position < bytes.Length) forgotten = forgotten.ConvertAll(each => each with { Landmarks = Position.Of([.. ReadList(ReadHash)]) });
        return new(state, time, completeFrom, forgotten);

        (KeyId, LastWrites) ReadWriter()
        {
            var (key, last) = (new KeyId(ReadHash()), reader.ReadInt64());
            return (key, new(Position.Of([.. ReadList(ReadHash)]), last == NoTime ? null : last));
        }

        ContentHash ReadHash() => ContentHash.FromDigest(reader.ReadBytes(HashBytes));

        List<T> ReadList<T>(Func<T> read) => [.. Enumerable.Range(0, reader.ReadInt32()).Select(_ => read())];
    }

    private const int BytesMax = 24_000, GenerationsMax = 40, HashBytes = 32, WriterBytes = HashBytes + 12;
    private const long NoTime = -1;
}

/// <summary>A generation whose history was forgotten, with the last writes of each key except the server's.</summary>
internal sealed record ForgottenGeneration(long Number, IReadOnlyDictionary<KeyId, LastWrites> Writers)
{
    /// <summary>The generation's <c>Landmarks</c> if a missing device may have saved writes that the server lacked. Otherwise empty.</summary>
    public Position Landmarks { get; init; } = Position.Empty;
}

/// <summary>A key's newest entries that a copy includes, and the latest time of its entries. An earlier release has stored no time.</summary>
internal sealed record LastWrites(Position Entries, long? Time);
