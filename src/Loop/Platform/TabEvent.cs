namespace Hhs.Loop;

/// <summary>An event of the browser, or a message of another tab. Tabs of different releases exchange the names that begin with <c>Other</c>.</summary>
internal enum TabEvent
{
    /// <summary>The tab became visible or got the focus, or the user clicked or typed in it.</summary>
    Used,
    Hidden,
    Online,
    LockGranted,
    LockUnavailable,
    /// <summary>Another tab has stolen the lock.</summary>
    LockLost,
    OtherUsed,
    OtherWantsStore,
    /// <summary>The holder of the lock has answered, so it is not frozen.</summary>
    OtherHoldsStore,
    OtherSignedOut,
    /// <summary>A paused window is visible, and asks the holder whether there are new entries.</summary>
    OtherIsVisible,
    /// <summary>The holder has new entries, and can spare the store.</summary>
    OtherHasNews,
}
