namespace Hhs.Peer;

/// <summary>The phases of <see cref="TurnMachine"/>, in their usual order.</summary>
internal enum TurnPhase
{
    /// <summary>The tab has no store, and has not asked for it.</summary>
    Paused,
    /// <summary>The tab tests whether the lock is free, because its holder may have been closed.</summary>
    Probing,
    /// <summary>The tab waits for the lock, and keeps asking the holder for it.</summary>
    Requesting,
    /// <summary>The tab takes the lock from a holder that does not answer.</summary>
    Stealing,
    /// <summary>The tab has the lock, and loads the store.</summary>
    Opening,
    /// <summary>The peer runs.</summary>
    Holding,
    /// <summary>The peer runs until its calls pause, because another tab waits.</summary>
    Recalled,
    /// <summary>The peer stops, and its last writes are committed.</summary>
    Closing,
    /// <summary>The peer was disposed of.</summary>
    Stopped,
}
