using System.Runtime.Versioning;
using Akka.Actor;
using Akka.Configuration;
using Akka.Serialization;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Settings;
using Hhs.Actors.Transport;
using Hhs.Model.Types.Set;

namespace Hhs.Actors.Tests.Node;

/// <summary>A node in somebody else's actor system and folder: it brings what it needs, and leaves alone what is theirs.</summary>
public sealed class GuestTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("hhs-guest-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact(Timeout = Hang.Test)]
    public async Task Nodes_run_inside_the_actor_system_of_an_app_without_changing_its_configuration()
    {
        var system = ActorSystem.Create("app", ConfigurationFactory.ParseString("""
            akka.loglevel = OFF
            hhs.objects.dispatcher { type = ForkJoinDispatcher, throughput = 7, dedicated-thread-pool.thread-count = 2 }
            """));
        try
        {
            // Added after the start, as extensions do it.
            var serializer = new OwnSerializer((ExtendedActorSystem)system);
            system.Serialization.AddSerializer("own", serializer);
            system.Serialization.AddSerializationMap(typeof(OwnMessage), serializer);
            string configuration = $"{system.Settings.Config}";

            foreach (string name in new[] { "one", "two" })
            {
                var node = system.ActorOf(HhsNode.Props(new() { DataDirectory = Path.Combine(_folder.FullName, name) }), name);
                var made = await node.Ask<ObjectProtocol.Applied>(new ObjectsProtocol.Create(SetPayloads.Create(new SetOptions { Seed = name })), Eventually.Patience, TestContext.Current.CancellationToken);
                Assert.IsType<ObjectProtocol.Applied>(await node.Ask(new ObjectsProtocol.ToObject(made.Entry, new ObjectProtocol.Apply(new SetMessages.Add("bread"))), Eventually.Patience, TestContext.Current.CancellationToken));
                Assert.True(await node.GracefulStop(Eventually.Patience));
            }

            Assert.Same(serializer, system.Serialization.FindSerializerForType(typeof(OwnMessage)));
            Assert.Equal(7, system.Dispatchers.Lookup("hhs.objects.dispatcher").Throughput);
            Assert.Equal(configuration, $"{system.Settings.Config}");
            Assert.False(system.WhenTerminated.IsCompleted);
        }
        finally
        {
            await system.Terminate();
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_actor_system_with_serialize_messages_on_is_refused_with_the_name_of_the_setting()
    {
        var system = ActorSystem.Create("app", ConfigurationFactory.ParseString("akka.loglevel = OFF\nakka.actor.serialize-messages = on"));
        try
        {
            var failure = await system.ActorOf(HhsNode.Props(new())).Ask<Status.Failure>(NodeProtocol.GetReady.Instance, Eventually.Patience, TestContext.Current.CancellationToken);
            Assert.Contains("akka.actor.serialize-messages is on", failure.Cause.Message, StringComparison.Ordinal);
        }
        finally
        {
            await system.Terminate();
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_new_data_folder_gets_a_gitignore_that_ignores_everything()
    {
        string data = Path.Combine(_folder.FullName, "data");
        await using (await HhsNode.StartAsync(new() { DataDirectory = data })) Assert.Equal("*\n", Ignored(data));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task In_a_folder_with_other_files_the_gitignore_lists_only_the_files_of_the_node()
    {
        File.WriteAllText(Path.Combine(_folder.FullName, "program.cs"), "");
        await using var node = await HhsNode.StartAsync(new() { DataDirectory = _folder.FullName });
        string[] ignored = Ignored(_folder.FullName).Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal([".gitignore", "program.cs"], _folder.EnumerateFiles().Select(file => file.Name).Where(name => !ignored.Any(i => name.StartsWith(i.TrimEnd('*'), StringComparison.Ordinal))).Order(StringComparer.Ordinal));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_existing_gitignore_in_the_data_folder_is_left_unchanged()
    {
        File.WriteAllText(Path.Combine(_folder.FullName, ".gitignore"), "mine");
        await using var node = await HhsNode.StartAsync(new() { DataDirectory = _folder.FullName });
        Assert.Equal("mine", Ignored(_folder.FullName));
    }

    [Fact]
    public void A_new_identity_folder_is_ignored_by_Git_and_accessible_only_to_its_owner()
    {
        string file = Path.Combine(_folder.FullName, "keys", "identity.json");
        IdentityFile.LoadOrCreate(file);
        Assert.Equal("*\n", Ignored(Path.GetDirectoryName(file)!));
        if (!OperatingSystem.IsWindows())
        {
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(file));
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute, File.GetUnixFileMode(Path.GetDirectoryName(file)!));
        }

        IdentityFile.LoadOrCreate(Path.Combine(_folder.FullName, "identity.json"));   // the folder is somebody's
        Assert.False(File.Exists(Path.Combine(_folder.FullName, ".gitignore")));
    }

    [Fact]
    [UnsupportedOSPlatform("windows")]
    public void Group_access_to_an_identity_file_is_removed_and_a_world_readable_file_is_refused()
    {
        Platform.NeedsUnix("file modes");
        string file = Path.Combine(_folder.FullName, "identity.json");
        var made = IdentityFile.LoadOrCreate(file).PublicKey.KeyId;
        File.SetUnixFileMode(file, File.GetUnixFileMode(file) | UnixFileMode.GroupRead | UnixFileMode.GroupWrite);

        Assert.Equal(made, IdentityFile.LoadOrCreate(file).PublicKey.KeyId);

        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(file));
        File.SetUnixFileMode(file, File.GetUnixFileMode(file) | UnixFileMode.OtherRead);
        Assert.Throws<IdentityFileException>(() => IdentityFile.LoadOrCreate(file));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_second_node_in_the_same_process_is_refused_the_same_data_folder()
    {
        var settings = new HhsSettings { DataDirectory = _folder.FullName };
        await using (await HhsNode.StartAsync(settings))
        {
            var failure = await Assert.ThrowsAsync<JournalException>(() => HhsNode.StartAsync(settings));
            Assert.Equal(JournalFault.Locked, failure.Fault);
            Assert.Contains("another node of this one", failure.Message, StringComparison.Ordinal);
        }
        await using var next = await HhsNode.StartAsync(settings);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_node_can_be_disposed_repeatedly_and_then_throws_ObjectDisposedException()
    {
        var node = await HhsNode.StartAsync(new());
        var set = await node.Objects.CreateTypeScriptSetAsync(new() { Seed = "shopping" });
        await Task.WhenAll(node.DisposeAsync().AsTask(), node.DisposeAsync().AsTask());
        await node.DisposeAsync();
        await Assert.ThrowsAsync<ObjectDisposedException>(() => set.AddAsync("bread"));
        await Assert.ThrowsAsync<ObjectDisposedException>(() => node.Peers.ListAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_node_that_is_stopped_while_starting_releases_its_data_folder()
    {
        var system = ActorSystem.Create("app", ConfigurationFactory.ParseString("akka.loglevel = OFF"));
        try
        {
            var settings = new HhsSettings { DataDirectory = _folder.FullName, Listen = [new("ws://127.0.0.1:0")] };
            for (int i = 0; i < 5; i++) Assert.True(await system.ActorOf(HhsNode.Props(settings)).GracefulStop(Eventually.Patience));
            await using var node = await HhsNode.StartAsync(settings);
        }
        finally
        {
            await system.Terminate();
        }
    }

    [Fact]
    public void Relative_paths_in_the_settings_are_resolved_against_the_current_directory()
    {
        var settings = new HhsSettings { DataDirectory = "data", IdentityPath = "id", Tls = new() { Certificate = "own.crt", Key = "own.key", Ca = "ca.crt" } }.WithAbsolutePaths();
        Assert.Equal(Path.GetFullPath("data"), settings.DataDirectory);
        Assert.Equal(Path.GetFullPath("id"), settings.IdentityPath);
        Assert.Equal(new TlsSettings { Certificate = Path.GetFullPath("own.crt"), Key = Path.GetFullPath("own.key"), Ca = Path.GetFullPath("ca.crt") }, settings.Tls);
    }

    private static string Ignored(string folder) => File.ReadAllText(Path.Combine(folder, ".gitignore"));

    private sealed record OwnMessage;

    private sealed class OwnSerializer(ExtendedActorSystem system) : Serializer(system)
    {
        public override int Identifier => 4711;

        public override bool IncludeManifest => false;

        public override byte[] ToBinary(object obj) => [];

        public override object FromBinary(byte[] bytes, Type type) => new OwnMessage();
    }
}
