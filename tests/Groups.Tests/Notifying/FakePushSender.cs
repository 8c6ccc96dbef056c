using Hhs.Replicas;

namespace Hhs.Groups.Tests;

/// <summary>Records the messages of a relay, by the last part of their endpoints. It lists only push.example.</summary>
internal sealed class FakePushSender : IPushSender
{
    public byte[] Key { get; init; } = new byte[PushSubscription.KeyBytes];

    public TimeSpan Delay => TimeSpan.FromSeconds(5);

    public TimeSpan QuietTime => TimeSpan.FromMinutes(10);

    /// <summary>The result of each further message, or null to leave it open.</summary>
    public PushResult? Result { get; set; } = PushResult.Sent;

    public List<(string Name, TaskCompletionSource<PushResult> Result, CancellationToken Cancel)> Posts { get; } = [];

    /// <summary>Returns the receivers since the last call, in alphabetical order.</summary>
    public string[] Take()
    {
        string[] names = [.. Posts.Select(post => post.Name).Order(StringComparer.Ordinal)];
        Posts.Clear();
        return names;
    }

    public bool IsListed(string endpoint) => endpoint.StartsWith(Origin, StringComparison.Ordinal);

    public Task<PushResult> SendAsync(PushSubscription subscription, CancellationToken cancel)
    {
        var post = new TaskCompletionSource<PushResult>();
        Posts.Add((subscription.Endpoint[Origin.Length..], post, cancel));
        if (Result is { } result) post.SetResult(result);
        return post.Task;
    }

    public const string Origin = "https://push.example/";
}
