using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>
/// Finds the internal objects that are left out of listings and counts.
/// These are attachments, and home objects.
/// </summary>
internal static class UnlistedObjects
{
    public static IReadOnlySet<ContentHash> In(IJournal journal) => PrivateObjects.HomesIn(journal).Concat(AttachmentIndex.All(journal).Keys).ToHashSet();
}
