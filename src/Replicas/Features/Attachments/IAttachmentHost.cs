using Hhs.Model.Json;

namespace Hhs.Actors.Attachments;

/// <summary>A node or a peer, as adding and reading of attachments need it.</summary>
internal interface IAttachmentHost
{
    IAttachmentKeeper Kept { get; }

    TimeProvider Time { get; }

    /// <summary>Time for which a reader waits without a new piece.</summary>
    TimeSpan FetchTimeout { get; }

    /// <summary>Creates an object; done when that is stored.</summary>
    Task CreateAsync(Literal.Map create, CancellationToken cancel);

    /// <summary>Asks an object that is here. It fetches nothing.</summary>
    Task<T> AskAsync<T>(ContentHash id, object message, CancellationToken cancel);
}
