namespace Hhs.Replicas;

/// <summary>The reason why the sealer of a store waits. The numbers are stored.</summary>
internal enum WaitCause : byte
{
    None,

    /// <summary>The store is not where it was when it last sealed.</summary>
    Copy,

    /// <summary>The operator or <c>hhs restore</c> has said so.</summary>
    Declared,

    /// <summary>The relay has not stopped cleanly, and its heartbeat is old.</summary>
    Crash,
}
