namespace Hhs.Loop;

/// <summary>Another tab has taken the store while this tab was opening it. The app's calls wait for the next turn.</summary>
internal sealed class StoreTakenOverException() : Exception("another tab has taken over the store");
