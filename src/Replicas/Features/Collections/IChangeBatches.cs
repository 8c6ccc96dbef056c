using Hhs.Actors.Collections;

namespace Hhs.Replicas;

/// <summary>The change batches of one of the library's own collections.</summary>
internal interface IChangeBatches<TChange>
{
    /// <inheritdoc cref="CollectionObject.BatchesAsync"/>
    IAsyncEnumerable<ChangeBatch<TChange>> BatchesAsync(string? version, bool startsAtOnce, CancellationToken cancel);
}
