using System.Buffers.Text;
using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Hhs.Model.Identity;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Relay;

/// <summary>The requests of a relay to push services. A fake handler takes them, so none leaves the process.</summary>
public sealed class PushSenderTests : IDisposable
{
    private readonly SecretKey _identity = SecretKey.Generate(SystemRandom.Instance);
    private readonly FakeClock _clock = new();
    private readonly FakeServices _services = new();
    private readonly ConcurrentQueue<string> _warnings = [];
    private readonly PushSender _sender;

    public PushSenderTests() =>
        _sender = new(new() { Services = ["push.example", "*.many.example"] }, new(_identity, Subject, _clock), _services, _clock, _warnings.Enqueue);

    public void Dispose()
    {
        _sender.Dispose();
        _services.Dispose();
    }

    [Fact]
    public void A_message_is_encrypted_as_in_the_example_of_RFC_8291()
    {
        using var own = ECDiffieHellman.Create(new ECParameters { Curve = ECCurve.NamedCurves.nistP256, D = Bytes("yfWPiYE-n46HLnH0KqZOF1fJJU3MYrct3AELtAQ-oRw") });
        byte[] body = PushCipher.Encrypt("When I grow up, I want to be a watermelon"u8, BrowserKey, Secret, own, Bytes("DGv6ra1nlYgDCS1FRnbzlw"));
        Assert.Equal(
            "DGv6ra1nlYgDCS1FRnbzlwAAEABBBP4z9KsN6nGRTbVYI_c7VJSPQTBtkgcy27mlmlMoZIIgDll6e3vCYLocInmYWAmS6TlzAC8wEqKK6PBru3jl7A_"
            + "yl95bQpu6cVPTpK4Mqgkf1CXztLVBSt2Ks3oZwbuwXPXLWyouBWLVWGNWQexSgSxsj_Qulcy4a-fN", Base64Url.EncodeToString(body));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_request_has_the_headers_that_all_services_take_and_a_token_that_the_relays_key_has_signed()
    {
        Assert.Equal(PushResult.Sent, await SendAsync("push.example/a"));

        var headers = Assert.Single(_services.Requests).Headers;
        Assert.Equal(["Authorization", "Content-Encoding", "Content-Type", "TTL", "Topic", "Urgency"], headers.Keys.Order(StringComparer.Ordinal));
        Assert.Equal(("aes128gcm", "259200", "news", "high"), (headers["Content-Encoding"], headers["TTL"], headers["Topic"], headers["Urgency"]));
        Assert.StartsWith("vapid t=", headers["Authorization"], StringComparison.Ordinal);
        string[] parts = headers["Authorization"]["vapid t=".Length..].Split([".", ", k="], StringSplitOptions.None);
        Assert.Equal(_sender.Key, Bytes(parts[3]));
        using var key = ECDsa.Create(new ECParameters { Curve = ECCurve.NamedCurves.nistP256, Q = new() { X = _sender.Key[1..33], Y = _sender.Key[33..] } });
        Assert.True(key.VerifyData(Encoding.ASCII.GetBytes($"{parts[0]}.{parts[1]}"), Bytes(parts[2]), HashAlgorithmName.SHA256));
        Assert.Equal("ES256", JsonElement.Parse(Bytes(parts[0])).GetProperty("alg").GetString());
        var claims = JsonElement.Parse(Bytes(parts[1]));
        Assert.Equal(("https://push.example", Subject), (claims.GetProperty("aud").GetString(), claims.GetProperty("sub").GetString()));
        Assert.Equal(_clock.GetUtcNow().AddHours(12).ToUnixTimeSeconds(), claims.GetProperty("exp").GetInt64());
    }

    [Fact]
    public void The_key_follows_from_the_identity_and_a_token_is_renewed_after_hours_and_before_its_end()
    {
        var tokens = new VapidTokens(_identity, Subject, _clock);
        Assert.Equal(_sender.Key, tokens.PublicKey);
        Assert.NotEqual(_sender.Key, new VapidTokens(SecretKey.Generate(SystemRandom.Instance), Subject, _clock).PublicKey);

        string first = tokens.For("https://push.example");
        _clock.Advance(TimeSpan.FromHours(2));
        Assert.Equal(first, tokens.For("https://push.example"));
        _clock.Advance(TimeSpan.FromHours(9));
        string second = tokens.For("https://push.example");
        Assert.NotEqual(first, second);

        for (int host = 0; host < VapidTokens.OriginsMax; host++) tokens.For($"https://{host}.many.example");
        Assert.NotEqual(second, tokens.For("https://push.example"));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(404, true), InlineData(410, true), InlineData(307, false), InlineData(403, false), InlineData(429, false), InlineData(503, false)]
    public async Task Only_404_and_410_end_a_subscription(int status, bool isEnded)
    {
        _services.Status = (HttpStatusCode)status;
        Assert.Equal(isEnded ? PushResult.Expired : PushResult.Failed, await SendAsync("push.example/a"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Refusals_are_logged_seldom_with_their_reason_and_without_the_endpoint()
    {
        _services.Status = HttpStatusCode.Forbidden;
        await SendAsync("push.example/secret1");
        await SendAsync("push.example/secret2");
        Assert.Equal("the push service push.example has not taken a notification: status 403 BadJwtToken", Assert.Single(_warnings));
        _clock.Advance(PushSender.WarningInterval);
        await SendAsync("push.example/secret3");
        Assert.Equal(2, _warnings.Count);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Nothing_is_posted_to_an_unlisted_host_or_for_a_key_that_is_not_on_the_curve()
    {
        Assert.Equal(PushResult.Failed, await SendAsync("other.example/a"));
        var subscription = SubscriptionOf("push.example/a") with { BrowserKey = [.. BrowserKey[..^1], 0] };
        Assert.Equal(PushResult.Expired, await _sender.SendAsync(subscription, CancellationToken.None));
        Assert.Empty(_services.Requests);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_endpoint_that_many_devices_have_named_gets_one_request_at_a_time()
    {
        await Task.WhenAll(Enumerable.Range(0, 50).Select(copy => SendAsync(copy % 2 == 0 ? "push.example/a:b" : "push.example/a%3Ab")));
        Assert.Single(_services.Requests);
        _clock.Advance(_sender.QuietTime);
        Assert.Equal(PushResult.Sent, await SendAsync("push.example/a:b"));
    }

    [Fact]
    public void The_memory_of_endpoints_is_bounded()
    {
        var recent = new RecentKeys(TimeSpan.FromMinutes(1), capacity: 2, _clock);
        Assert.Equal([true, true, false, true, true], ((string[])["a", "b", "a", "c", "a"]).Select(recent.TryPass));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_hanging_service_gets_few_requests_and_a_bounded_queue_and_delays_no_other()
    {
        using var removal = new CancellationTokenSource();
        var running = Enumerable.Range(0, PushQueue.RunningPerHostMax).Select(device => SendAsync($"hangs.many.example/{device}")).ToList();
        var waiting = Enumerable.Range(0, PushQueue.WaitingMax - 1).Select(device => SendAsync($"hangs.many.example/late{device}", removal.Token)).ToList();
        await Eventually.Holds(() => _services.Requests.Count == running.Count, "the service has the first requests");
        Assert.Equal(PushResult.Sent, await SendAsync("other.many.example/a"));

        waiting.Add(SendAsync("hangs.many.example/last", removal.Token));
        Assert.Equal(PushResult.Failed, await SendAsync("hangs.many.example/too-many"));
        Assert.Equal(PushResult.Sent, await SendAsync("push.example/a"));

        await removal.CancelAsync();
        Assert.All(await Task.WhenAll(waiting), result => Assert.Equal(PushResult.Failed, result));
        var next = SendAsync("hangs.many.example/next");
        Assert.DoesNotContain(running, task => task.IsCompleted);
        _clock.Advance(PushSender.RequestTimeout);
        Assert.All(await Task.WhenAll(running), result => Assert.Equal(PushResult.Failed, result));
        await Eventually.Holds(() => _services.Requests.Any(request => request.Path == "/next"), "the queue goes on");
        Assert.Equal(running.Count + 3, _services.Requests.Count);
        _clock.Advance(PushSender.RequestTimeout);
        Assert.Equal(PushResult.Failed, await next);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Many_hosts_of_one_service_share_a_bound()
    {
        var (queue, end, started) = (new PushQueue(), new TaskCompletionSource<int>(), 0);
        var all = Enumerable.Range(0, PushQueue.RunningMax + 1).Select(host => queue.RunAsync($"{host}", Start, CancellationToken.None)).ToList();
        Assert.Equal(PushQueue.RunningMax, started);
        end.SetResult(0);
        await Task.WhenAll(all);
        Assert.Equal(all.Count, started);

        Task<int> Start()
        {
            Interlocked.Increment(ref started);
            return end.Task;
        }
    }

    internal static readonly byte[] BrowserKey = Bytes("BCVxsr7N_eNgVRqvHtD0zTZsEc6-VV-JvLexhqUzORcxaOzi6-AYWXvTBHm4bjyPjs7Vd8pZGH6SRpkNtoIAiw4");
    internal static readonly byte[] Secret = Bytes("BTBZMqHH6r4Tts7J_aSIgg");

    private static byte[] Bytes(string text) => Base64Url.DecodeFromChars(text);

    private PushSubscription SubscriptionOf(string address) => new($"https://{address}", BrowserKey, Secret, _sender.Key);

    private Task<PushResult> SendAsync(string address, CancellationToken? cancel = null) => _sender.SendAsync(SubscriptionOf(address), cancel ?? default);

    private const string Subject = "https://club.example";

    private sealed class FakeServices : HttpMessageHandler
    {
        public ConcurrentQueue<(string Path, Dictionary<string, string> Headers)> Requests { get; } = [];

        public HttpStatusCode Status { get; set; } = HttpStatusCode.Created;

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var headers = request.Headers.Concat(request.Content!.Headers).ToDictionary(header => header.Key, header => string.Join(", ", header.Value));
            Requests.Enqueue((request.RequestUri!.AbsolutePath, headers));
            if (request.RequestUri.Host == "hangs.many.example") await new TaskCompletionSource().Task.WaitAsync(cancellationToken);
            return new(Status) { Content = new StringContent($$"""{"reason":"BadJwtToken","endpoint":"{{request.RequestUri}}"}""") };
        }
    }

    // Its timers fire once.
    private sealed class FakeClock : TimeProvider
    {
        private readonly ConcurrentDictionary<Action, long> _timers = [];
        private long _ticks;

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Interlocked.Read(ref _ticks);

        public override DateTimeOffset GetUtcNow() => DateTimeOffset.UnixEpoch.AddYears(57).AddTicks(GetTimestamp());

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            _timers[() => callback(state)] = GetTimestamp() + dueTime.Ticks;
            return base.CreateTimer(_ => { }, null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }

        public void Advance(TimeSpan time)
        {
            long now = Interlocked.Add(ref _ticks, time.Ticks);
            foreach (var (fire, _) in _timers.ToArray().Where(timer => timer.Value <= now))
            {
                if (_timers.TryRemove(fire, out _)) fire();
            }
        }
    }
}
