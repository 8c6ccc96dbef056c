using Hhs.Actors.Journal;
using Hhs.Actors.Private;

namespace Hhs.Actors.Objects;

/// <summary>
/// Finds the internal objects that are left out of listings and counts.
/// These are attachments, and home objects.
/// </summary>
internal static class UnlistedObjects
{
    public static IReadOnlySet<ContentHash> In(IJournal journal) => PrivateObjects.HomesIn(journal).Concat(AttachmentIndex.All(journal).Keys).ToHashSet();
}
