using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Hhs.Actors.Relay;
using Hhs.Replicas;

namespace Hhs.Actors;

/// <summary>Posts a relay's push messages to the listed services. All work runs on the thread pool, and all of it is bounded.</summary>
/// <remarks>Each message is the same short text, encrypted for the browser. Source: RFC 8030, and docs/peer-to-peer/notifications.md.</remarks>
internal sealed partial class PushSender : IPushSender, IDisposable
{
    private readonly PushSettings _settings;
    private readonly PushServices _services;
    private readonly VapidTokens _tokens;
    private readonly HttpMessageInvoker _http;
    private readonly TimeProvider _clock;
    private readonly Action<string> _warn;
    private readonly Dictionary<string, PushQueue> _queues;
    private readonly RecentKeys _posted, _warned;
    private volatile bool _isDisposed;

    /// <summary>The sender owns the handler, which comes from <see cref="CreateHandler"/> except in tests.</summary>
    public PushSender(PushSettings settings, VapidTokens tokens, HttpMessageHandler handler, TimeProvider clock, Action<string> warn)
    {
        (_settings, _services, _tokens, _http, _clock, _warn) = (settings, new(settings.Services), tokens, new(handler), clock, warn);
        _queues = settings.Services.Distinct().ToDictionary(service => service, _ => new PushQueue(), StringComparer.Ordinal);

        // A group keeps the whole quiet time for each device. This bounds a member who gives one endpoint to many devices or groups.
        _posted = new(settings.QuietTime / 2, EndpointsMax, clock);
        _warned = new(WarningInterval, _queues.Count, clock);
    }

    public byte[] Key => _tokens.PublicKey;

    public TimeSpan Delay => _settings.Delay;

    public TimeSpan QuietTime => _settings.QuietTime;

    /// <summary>Returns a handler that connects only to a request's own host. It makes no traces, because they would contain the endpoints.</summary>
    public static SocketsHttpHandler CreateHandler() => new()
    {
        AllowAutoRedirect = false,
        UseCookies = false,
        UseProxy = false,
        ActivityHeadersPropagator = null,
        ConnectTimeout = RequestTimeout,
        PooledConnectionLifetime = TimeSpan.FromMinutes(15),
    };

    public bool IsListed(string endpoint) => _services.Find(endpoint) is not null;

    public async Task<PushResult> SendAsync(PushSubscription subscription, CancellationToken cancel)
    {
        // The operator may have shortened the list since the device subscribed.
        if (_services.Find(subscription.Endpoint) is not var (address, service)) return PushResult.Failed;
        try
        {
            var result = await _queues[service].RunAsync(address.Host, () => PostAsync(subscription, address, service, cancel), cancel).ConfigureAwait(false);
            return result ?? Fail(service, "too many notifications are waiting");
        }
        catch (Exception failure) when (failure is OperationCanceledException or HttpRequestException or IOException or ObjectDisposedException)
        {
            if (cancel.IsCancellationRequested || _isDisposed) return PushResult.Failed;
            return Fail(service, failure is HttpRequestException request ? $"{request.HttpRequestError}" : "no answer");
        }
    }

    public void Dispose()
    {
        _isDisposed = true;
        _http.Dispose();
    }

    private async Task<PushResult> PostAsync(PushSubscription subscription, Uri address, string service, CancellationToken cancel)
    {
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);   // The caller is a group's actor.
        cancel.ThrowIfCancellationRequested();
        if (!_posted.TryPass(Uri.UnescapeDataString(address.AbsoluteUri))) return PushResult.Failed;
        if (TryEncrypt(subscription) is not { } body) return PushResult.Expired;

        using var request = RequestOf(address, body);
        using var timeout = new CancellationTokenSource(RequestTimeout, _clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancel, timeout.Token);
        using var response = await _http.SendAsync(request, either.Token).ConfigureAwait(false);
        if (response.IsSuccessStatusCode) return PushResult.Sent;
        if (response.StatusCode is HttpStatusCode.NotFound or HttpStatusCode.Gone) return PushResult.Expired;
        return Fail(service, $"status {(int)response.StatusCode} {await ReasonAsync(response, either.Token).ConfigureAwait(false)}".TrimEnd());
    }

    // With a Topic, a message replaces the one that still waits for an absent browser (RFC 8030 §5.4). Services punish a long queue.
    // Apple accepts only a topic whose length is valid Base64.
    private HttpRequestMessage RequestOf(Uri address, byte[] body) => new(HttpMethod.Post, address)
    {
        Headers =
        {
            { "Authorization", $"vapid {_tokens.For(PushServices.OriginOf(address))}" },
            { "Topic", "news" },
            { "TTL", TimeToLiveSeconds },
            { "Urgency", "high" },
        },
        Content = new ByteArrayContent(body) { Headers = { { "Content-Encoding", "aes128gcm" }, { "Content-Type", "application/octet-stream" } } },
    };

    private static byte[]? TryEncrypt(PushSubscription subscription)
    {
        try
        {
            return PushCipher.Encrypt(Text, subscription.BrowserKey, subscription.Secret);
        }
        catch (Exception failure) when (failure is CryptographicException or PlatformNotSupportedException)
        {
            return null;
        }
    }

    // Apple names its reason in one word. The rest of a body stays out of the log, because it may repeat the endpoint.
    private static async Task<string> ReasonAsync(HttpResponseMessage response, CancellationToken cancel)
    {
        byte[] start = new byte[ReasonBytesMax];
        var body = await response.Content.ReadAsStreamAsync(cancel).ConfigureAwait(false);
        int length = await body.ReadAtLeastAsync(start, start.Length, throwOnEndOfStream: false, cancel).ConfigureAwait(false);
        return Reason().Match(Encoding.ASCII.GetString(start, 0, length)).Groups["word"].Value;
    }

    private PushResult Fail(string service, string why)
    {
        if (_warned.TryPass(service)) _warn($"the push service {service} has not taken a notification: {why}");
        return PushResult.Failed;
    }

    [GeneratedRegex("\"reason\": ?\"(?<word>[A-Za-z]{1,40})\"")]
    private static partial Regex Reason();

    public static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(10), WarningInterval = TimeSpan.FromMinutes(10);

    private const string TimeToLiveSeconds = "259200";   // A phone that is off for a weekend still gets the message.
    private const int EndpointsMax = 65_536, ReasonBytesMax = 256;

    // An empty body would need no encryption, but Microsoft's service does not deliver all of those.
    private static ReadOnlySpan<byte> Text => "hhs"u8;
}
