namespace Hhs.Actors.Journal;

/// <summary>A journal that counts one object's quarantined records, without any I/O if the object has none.</summary>
/// <remarks>An object's status has this count, and is read often.</remarks>
internal interface ICountsQuarantine
{
    /// <summary>The number of the object's records in <see cref="IJournal.Quarantine"/>.</summary>
    int CountQuarantined(ContentHash objectId);
}

/// <summary>The same count for every journal.</summary>
internal static class QuarantineCount
{
    public static int QuarantinedOf(this IJournal journal, ContentHash objectId) =>
        journal is ICountsQuarantine counting ? counting.CountQuarantined(objectId) : journal.Quarantine.Count(record => record.ObjectId == objectId);
}
