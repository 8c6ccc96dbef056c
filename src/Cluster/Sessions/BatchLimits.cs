namespace Hhs.Cluster;

/// <summary>The size of a batch between nodes.</summary>
internal static class BatchLimits
{
    /// <summary>A batch of this size takes no further item. So it exceeds the size by one sync message at most.</summary>
    public const int Bytes = 64 << 10;

    /// <summary>The size that is counted for an item's own fields.</summary>
    public const int ItemBytes = 64;
}
