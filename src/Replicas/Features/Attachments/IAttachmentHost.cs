namespace Hhs.Replicas;

/// <summary>Services of a node or peer that are needed to add and read attachments.</summary>
internal interface IAttachmentHost
{
    IAttachmentManager Manager { get; }

    TimeProvider Time { get; }

    /// <summary>How long a reader waits for the next piece before it fails.</summary>
    TimeSpan FetchTimeout { get; }

    /// <summary>Creates an object. The task completes when the object is stored.</summary>
    Task CreateAsync(Literal.Map create, CancellationToken cancel);

    /// <summary>Sends a message to a locally stored object, and returns the response. It does not fetch a missing object.</summary>
    Task<T> AskAsync<T>(ContentHash id, object message, CancellationToken cancel);
}
