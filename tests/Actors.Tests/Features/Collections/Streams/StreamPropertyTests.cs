using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Collections;

/// <summary>After each random step, every stream of every device must have led to the items that a read on that device returns.</summary>
[Trait("Category", "Long")]
public sealed class StreamPropertyTests
{
    private int _vanished, _returned, _stepsWithoutKey;

    public static TheoryData<string> Types => ["map", "list", "log", "text", "sequence", "counter"];

    [Theory(Timeout = Hang.Test), MemberData(nameof(Types))]
    public async Task Streams_of_a_private_object_match_a_read_while_members_and_devices_are_removed_and_keys_arrive_late(string type)
    {
        await RunSeedsAsync(type, isPrivate: true);
        Assert.NotEqual(0, _stepsWithoutKey);
    }

    [Theory(Timeout = Hang.Test), MemberData(nameof(Types))]
    public Task Streams_of_an_object_with_permissions_match_a_read_while_permissions_are_revoked(string type) => RunSeedsAsync(type, isPrivate: false);

    private async Task RunSeedsAsync(string type, bool isPrivate)
    {
        foreach (int seed in Enumerable.Range(1, Seeds)) await Task.Run(() => RunAsync(type, isPrivate, seed));
        // Nobody can remove an item of a log, so there these counts show that writes were voided and restored.
        Assert.True(_vanished > 0 && _returned > 0, $"{_vanished} items vanished, and {_returned} came back");
    }

    private async Task RunAsync(string type, bool isPrivate, int seed)
    {
        var random = new Random(seed);
        var group = new SimulatedGroup(random);
        var create = StreamedType.CreatePayloadOf(type);
        await (isPrivate ? group.CreatePrivateAsync(create) : group.CreateWithPermissionsAsync(create));
        App[] apps = [.. group.Devices.Select(device => new App(device, StreamedType.Of(type, device)))];
        foreach (var stream in apps.SelectMany(app => app.Streams)) stream.Start();
        await apps[0].Type.WriteAsync(random, unique: 0);
        group.Sync(apps[3].Device, apps[0].Device, isComplete: true);
        for (int step = 1; step <= Steps; step++)
        {
            var (app, other) = (apps[random.Next(apps.Length)], apps[random.Next(apps.Length)]);
            await IgnoreRefusalAsync(random.Next(20) switch
            {
                < 8 => app.Type.WriteAsync(random, step),
                < 14 => SyncAsync(app, other),
                < 17 => group.ChangeAccessAsync(),
                < 18 => group.ExchangeKeysAsync(app.Device),
                _ => PauseOrResumeAsync(app),
            });
            foreach (var each in apps) await CompareAsync(each, $"seed {seed}, step {step}");
        }
        for (int round = 0; round < 3; round++)
        {
            foreach (var app in apps)
            {
                foreach (var other in apps) group.Sync(app.Device, other.Device, isComplete: true);
                await IgnoreRefusalAsync(group.ExchangeKeysAsync(app.Device));
                await PauseOrResumeAsync(app);
                await CompareAsync(app, $"seed {seed}, last round {round}");
            }
        }

        Task SyncAsync(App to, App from)
        {
            group.Sync(to.Device, from.Device, isComplete: false);
            return Task.CompletedTask;
        }
    }

    private static async Task PauseOrResumeAsync(App app)
    {
        foreach (var stream in app.Streams.Where(stream => stream.CanResume))
        {
            if (stream.IsRunning) await stream.StopAsync();
            else stream.Start();
        }
    }

    private async Task CompareAsync(App app, string when)
    {
        string[] read = await CollectionObject.OrDefaultAsync(app.Type.ReadAsync()) ?? [];
        foreach (var stream in app.Streams.Where(stream => stream.IsRunning))
        {
            await stream.CheckAsync();
            if (!stream.Items.SequenceEqual(read))
                Assert.Fail($"{when}, {app.Device.Name}: {stream.Name} gives\n{string.Join(' ', stream.Items)}\nbut a read gives\n{string.Join(' ', read)}");
        }
        _vanished += app.Shown.Except(read).Count();
        _returned += read.Except(app.Shown).Count(item => !app.EverShown.Add(item));
        app.Shown = read;
        if ((await app.Device.Handle.StatusAsync()).WaitingForKey > 0) _stepsWithoutKey++;
    }

    // Many steps are refused, because the device has lost its access or has none yet.
    private static async Task IgnoreRefusalAsync(Task step)
    {
        try
        {
            await step;
        }
        catch (HhsException)
        {
        }
    }

    private sealed class App(SimulatedDevice device, StreamedType type)
    {
        public SimulatedDevice Device => device;

        public StreamedType Type => type;

        public FoldedStream[] Streams { get; } = type.Streams();

        public string[] Shown { get; set; } = [];

        public HashSet<string> EverShown { get; } = [];
    }

    private const int Seeds = 3;
    private const int Steps = 150;
}
