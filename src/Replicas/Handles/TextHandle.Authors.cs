using Hhs.Actors.Objects;
using Hhs.Model.Dag;

namespace Hhs.Actors.Node;

public sealed partial class TextHandle
{
    /// <summary>The authors of the text, part by part from its beginning.</summary>
    /// <param name="at">A version of the past; null for all that is known.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">Only a part of the object is here, or the version is not.</exception>
    public Task<IReadOnlyList<TextAuthorship>> AuthorsAsync(Position? at = null, CancellationToken cancel = default) =>
        Object.AskOfHistoryAsync<IReadOnlyList<TextAuthorship>>(now => new HistoryMessages.TextAuthors(now), at, cancel);
}
