using Hhs.Actors.Journal;
using Hhs.Actors.Private;

namespace Hhs.Actors.Objects;

/// <summary>The objects that listings and counts omit, because users did not create them as objects: home objects and attachments.</summary>
internal static class UnlistedObjects
{
    public static IReadOnlySet<ContentHash> In(IJournal journal) => PrivateObjects.HomesIn(journal).Concat(AttachmentIndex.All(journal).Keys).ToHashSet();
}
