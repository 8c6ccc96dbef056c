using System.Runtime.CompilerServices;

namespace Hhs.Actors.Node;

public sealed partial class NodeObjects
{
    /// <summary>
    /// Lists the stored objects. This overload remains only for programs that were compiled against earlier releases.
    /// Avoid it, because a JSON serializer can write its tuples as empty objects.
    /// </summary>
    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public async Task<IReadOnlyList<(ContentHash Id, long Entries)>> ListAsync(CancellationToken cancel = default) =>
        await ListAsync((CancellationToken?)cancel).ConfigureAwait(false);
}
