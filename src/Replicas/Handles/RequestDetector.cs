namespace Hhs.Actors.Node;

/// <summary>Notices whether asynchronous code has used the handle of any object. An app's server learns from it whether a check has read data.</summary>
internal sealed class RequestDetector
{
    private static readonly AsyncLocal<RequestDetector?> Current = new();
    private volatile bool _hasDetected;

    public bool HasDetected => _hasDetected;

    /// <summary>Watches the rest of the calling asynchronous method, and all work that it starts.</summary>
    public void Start() => Current.Value = this;

    public static void OnRequest()
    {
        if (Current.Value is { } detector) detector._hasDetected = true;
    }
}
