namespace Hhs.Replicas;

/// <summary>The setting of a <see cref="RestoreWatch"/>.</summary>
/// <param name="Revision">A number that grows with each write.</param>
/// <param name="Place">The store's <see cref="IStoreStamp"/> or <see cref="IDatabaseJournal.Origin"/>, or an empty text.</param>
/// <param name="Counted">The time that has counted towards waits until <paramref name="At"/>.</param>
/// <param name="At">The date of the write. For a relay, it is the heartbeat.</param>
/// <param name="IsRelay">True if the time between two runs does not count.</param>
/// <param name="IsRunning">True from a relay's start until its clean stop.</param>
/// <param name="Cause">The cause of the latest wait.</param>
/// <param name="Waits">The waits.</param>
internal sealed record RestoreRecord(
    long Revision, string Place, TimeSpan Counted, DateTimeOffset At, bool IsRelay, bool IsRunning, WaitCause Cause, SealerWaits.Stored Waits)
{
    /// <summary>Returns null if the setting is damaged.</summary>
    public static RestoreRecord? TryRead(byte[] bytes)
    {
        using var reader = new BinaryReader(new MemoryStream(bytes));
        try
        {
            return new(reader.ReadInt64(), reader.ReadString(), new(reader.ReadInt64()), ReadDate(), reader.ReadBoolean(), reader.ReadBoolean(),
                (WaitCause)reader.ReadByte(), new(ReadWait(), reader.ReadBoolean() ? ReadWait() : null, reader.ReadInt64()));
        }
        catch (Exception damage) when (damage is IOException or FormatException or ArgumentException)
        {
            return null;
        }

        DateTimeOffset ReadDate() => new(reader.ReadInt64(), TimeSpan.Zero);

        SealerWait ReadWait() => new(reader.ReadInt64(), reader.ReadBoolean(), ReadDate(), new(reader.ReadInt64()));
    }

    public byte[] ToBytes()
    {
        var bytes = new MemoryStream();
        using var writer = new BinaryWriter(bytes);
        writer.Write(Revision);
        writer.Write(Place);
        writer.Write(Counted.Ticks);
        writer.Write(At.UtcTicks);
        writer.Write(IsRelay);
        writer.Write(IsRunning);
        writer.Write((byte)Cause);
        Write(writer, Waits.Start);
        writer.Write(Waits.Wait is not null);
        if (Waits.Wait is not null) Write(writer, Waits.Wait);
        writer.Write(Waits.ResumedId);
        return bytes.ToArray();
    }

    private static void Write(BinaryWriter writer, SealerWait wait)
    {
        writer.Write(wait.Id);
        writer.Write(wait.IsLong);
        writer.Write(wait.StartedAt.UtcTicks);
        writer.Write(wait.EndsAt.Ticks);
    }
}
