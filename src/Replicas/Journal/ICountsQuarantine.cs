namespace Hhs.Actors.Journal;

/// <summary>A journal that counts one object's quarantined records, without any I/O if the object has none.</summary>
/// <remarks>The count must be cheap, because it is part of an object's status, which is read often.</remarks>
internal interface ICountsQuarantine
{
    /// <summary>Returns the number of the object's records in <see cref="IJournal.Quarantine"/>.</summary>
    int CountQuarantined(ContentHash objectId);
}

/// <summary>An extension method that counts an object's quarantined records in any journal.</summary>
internal static class QuarantineCount
{
    public static int QuarantinedOf(this IJournal journal, ContentHash objectId) =>
        journal is ICountsQuarantine counting ? counting.CountQuarantined(objectId) : journal.Quarantine.Count(record => record.ObjectId == objectId);
}
