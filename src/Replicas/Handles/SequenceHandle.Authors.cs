using Hhs.Actors.Objects;
using Hhs.Model.Dag;

namespace Hhs.Actors.Node;

public sealed partial class SequenceHandle
{
    /// <summary>The author of each item, in the order of the items. An item that was moved keeps its author.</summary>
    /// <param name="at">A version of the past; null for all that is known.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">Only a part of the object is here, or the version is not.</exception>
    public Task<IReadOnlyList<Authorship>> AuthorsAsync(Position? at = null, CancellationToken cancel = default) =>
        Object.AskOfHistoryAsync<IReadOnlyList<Authorship>>(now => new HistoryMessages.ListAuthors(now), at, cancel);
}
