using Hhs.Actors.Journal;
using Hhs.Actors.Private;

namespace Hhs.Actors.Objects;

/// <summary>Objects that lists and counts leave out, since nobody has made them as such: homes and attachments.</summary>
internal static class UnlistedObjects
{
    public static IReadOnlySet<ContentHash> In(IJournal journal) => PrivateObjects.HomesIn(journal).Concat(QuietObjects.In(journal).Keys).ToHashSet();
}
