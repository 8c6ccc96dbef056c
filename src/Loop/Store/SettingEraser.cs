namespace Hhs.Loop;

/// <summary>
/// Erases the earlier values of a setting from a store file. They are overwritten in place, which needs no free space and moves no other record.
/// </summary>
internal static class SettingEraser
{
    /// <summary>Overwrites all records of a setting except the last. Damaged ranges are overwritten too, because they may contain such a record.</summary>
    /// <remarks>A crash during the call damages only the record that is being overwritten.</remarks>
    public static void EraseOldValues(IStoreFile file, RecordFraming format, string setting)
    {
        byte[] all = new byte[file.Length];
        file.Read(0, all);
        Range? earlier = null;
        int offset = RecordFraming.FileHeaderBytes;
        for (int from = offset; format.TryReadNext(all, ref offset, out var body, out bool isDamaged); from = offset)
        {
            int start = offset - body.Length - RecordFraming.HeaderBytes;
            if (isDamaged) Blank(from..start);
            if (StoredChange.Read(body) is not StoredChange.Setting(var name, _) || name != setting) continue;
            if (earlier is { } old) Blank(old);
            earlier = start..offset;
        }

        // Overwrites a range with a valid record whose body is all zeros.
        // Zero is not a known record kind, so every release of this library skips the record when loading.
        void Blank(Range range)
        {
            byte[] record = new byte[range.End.Value - range.Start.Value];
            if (record.Length > RecordFraming.HeaderBytes) format.WriteHeader(record);
            file.Write(range.Start.Value, record);
        }
    }
}
