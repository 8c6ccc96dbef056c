namespace Hhs.Protocols;

/// <summary>
/// Limits for sync messages. A message above a limit is refused with <see cref="Model.RejectCode.OverLimit"/>, and its sender is penalized.
/// </summary>
/// <remarks>
/// The TypeScript version has no limits. It sends 128 headers per batch, 64 hashes per request, and frontiers of any size.
/// Hhs.Actors nodes send each other at most 256 headers per batch, and ask for at most 1,024 hashes per request.
/// </remarks>
internal static class WireLimits
{
    /// <summary>The maximum length of a message in bytes. A payload of 1 MiB fits easily.</summary>
    public const int MessageBytesMax = 4 << 20;

    /// <summary>The maximum number of hashes in a frontier, or in one list of a request. This node announces larger frontiers in parts.</summary>
    public const int HashesMax = 4_096;

    /// <summary>The maximum number of headers in one batch.</summary>
    public const int HeadersPerBatchMax = 4_096;

    /// <summary>The maximum length of a request id in bytes. Both this library and the TypeScript version use 16.</summary>
    public const int RequestIdBytesMax = 64;
}
