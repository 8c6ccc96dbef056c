namespace Hhs.Protocols.Sync;

/// <summary>Room for the entries that wait, in all objects of a node together. Its machines run beside one another.</summary>
internal sealed class WaitingRoom(long bytesMax)
{
    private long _bytes, _ahead;

    /// <summary>Whether payloads that wait for predecessors take as much as entries that wait for other objects may.</summary>
    /// <remarks>Then each object keeps only a few.</remarks>
    public bool IsCrowded => Interlocked.Read(ref _ahead) > bytesMax;

    public bool TryTake(int bytes)
    {
        if (Interlocked.Add(ref _bytes, bytes) <= bytesMax) return true;
        Free(bytes);
        return false;
    }

    public void Free(int bytes) => Interlocked.Add(ref _bytes, -bytes);

    /// <summary>So many bytes more of payloads wait for predecessors.</summary>
    public void Hold(int bytes) => Interlocked.Add(ref _ahead, bytes);
}
