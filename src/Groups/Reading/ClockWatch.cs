namespace Hhs.Groups;

/// <summary>Notices that the clocks of the sealer and of this device differ. Source: docs/protocol/groups.md#time.</summary>
internal sealed class ClockWatch
{
    private readonly GroupEnvironment _environment;
    private readonly Diary _diary;
    private long _sealedAt;    // The time of the newest seal that was read.
    private long _writtenAt;   // This device's time at the newest of its writes that was read.

    public ClockWatch(Diary diary, OwnKeys own, GroupReader reader, GroupEnvironment environment)
    {
        (_diary, _environment) = (diary, environment);
        reader.Replaced += (_, _) => (_sealedAt, _writtenAt) = (0, 0);
        reader.Judged += (write, _, _, _) =>
        {
            if (write.SealedAt is not { } time) return;
            _sealedAt = time;
            if (own.Find(write.Device) is not null) _writtenAt = write.Number / 1_000;
        };
    }

    /// <summary>True if the newest seal is far ahead of this device's clock, or far older than its newest sealed write.</summary>
    public bool IsOff => _sealedAt - _environment.Seconds() > SecondsMax || (IsNumberTime && _writtenAt - _sealedAt > SecondsMax);

    /// <summary>Notes a number that lies in the future, as after the correction of a clock that was ahead. It tells nothing once its time has come.</summary>
    public void Advance()
    {
        if (_writtenAt - _environment.Seconds() > SecondsMax && _writtenAt != FutureNumber)
            _diary.Put(Note.FutureNumber, default, new FieldWriter().Long(_writtenAt).ToArray());
    }

    /// <summary>Adds the times to a snapshot, because a start from that reads no earlier seal.</summary>
    public void Save(FieldWriter writer) => writer.Long(_sealedAt).Long(_writtenAt);

    public void Restore(FieldReader reader) => (_sealedAt, _writtenAt) = (reader.Long(), reader.Long());

    private bool IsNumberTime => _writtenAt <= _environment.Seconds() && _writtenAt != FutureNumber;

    private long? FutureNumber => _diary.Find(Note.FutureNumber) is { } note ? new FieldReader(note).Long() : null;

    private const int SecondsMax = 5 * 60;
}
