using Akka.Actor;
using Akka.Hosting;
using Akka.Hosting.Configuration;
using Hhs.Actors;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Hhs.Hosting.Tests;

/// <summary>The section <c>hhs</c> in the HOCON of the actor system in which the node runs.</summary>
public sealed class HoconSettingsTests : IDisposable
{
    private readonly DataFolder _folder = new();

    [Theory(Timeout = Hang.Test), InlineData(true), InlineData(false)]
    public async Task A_data_folder_in_the_HOCON_keeps_the_items(bool hasSection)
    {
        for (int run = 1; run <= 2; run++)
        {
            var builder = Host.CreateEmptyApplicationBuilder(new());
            var hhs = hasSection ? builder.Services.AddHhs(builder.Configuration) : builder.Services.AddHhs(options => options.Settings = options.Settings with { Name = "Ann" });
            hhs.AddMap<Todo>("todos");
            Assert.Equal(run, await AddItemAsync(builder, $"hhs.data-directory = {Quoted(_folder.Path)}"));
        }
    }

    [Fact]
    public void The_section_wins_key_by_key()
    {
        var settings = Read("hhs { name = Hocon, times = off, mesh { redial-min = 2s, refuse-original = on } }", ("Name", "Section"), ("Mesh:RedialMin", "3s"));
        Assert.Equal(("Section", false, TimeSpan.FromSeconds(3), true), (settings.Name, settings.Times, settings.Mesh.RedialMin, settings.RefuseOriginal));
    }

    [Fact]
    public void A_copy_of_the_section_in_the_HOCON_does_no_harm_in_any_spelling()
    {
        var section = Section(("DataDirectory", "data"), ("Mesh:RedialMin", "3s"), ("Listen", "ws://127.0.0.1:4000"));
        var settings = HostConfiguration.Read(section, section.ToHocon().WithFallback(HhsSettings.Reference), Assert.Fail);
        Assert.Equal(("data", TimeSpan.FromSeconds(3), 4000), (settings.DataDirectory, settings.Mesh.RedialMin, settings.Listen.Single().Port));
    }

    [Fact]
    public void A_plain_value_named_hhs_in_the_HOCON_is_ignored() => Assert.Equal("data", Read("hhs = \"/opt/hhs\"", ("data-directory", "data")).DataDirectory);

    [Fact(Timeout = Hang.Test)]
    public async Task An_app_whose_section_leads_to_a_store_keeps_that_store_and_its_key()
    {
        await AddItemAsync(TestHost.Builder(("data-directory", _folder.Path)), "");
        string otherKey = Path.Combine(_folder.Path, "other.json");

        Assert.Equal(2, await AddItemAsync(TestHost.Builder(("data-directory", _folder.Path)), $"hhs {{ journal.provider = memory, identity-file = {Quoted(otherKey)} }}"));
        Assert.False(File.Exists(otherKey));
    }

    [Fact]
    public void A_schema_in_the_HOCON_is_ignored_with_a_warning_if_the_section_names_the_database()
    {
        List<string> ignored = [];
        var section = Section(("journal:provider", "postgresql"), ("journal:postgresql:connection-string", "Host=127.0.0.1"));
        Assert.Equal("hhs", HostConfiguration.Read(section, "hhs.journal.postgresql.schema = other", ignored.Add).Journal.PostgreSql.Schema);
        Assert.Equal(["hhs.journal.postgresql.schema"], ignored);
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task The_store_on_Akka_Persistence_finds_its_plugin_in_the_HOCON()
    {
        string hocon = $$"""
            akka.persistence.journal.hhs { connection-string = {{Quoted($"Data Source={Path.Combine(_folder.Path, "events.db")}")}}, provider-name = "SQLite.MS" }
            """;
        (string, string)[] section = [("journal:provider", "akka-persistence"), ("journal:akka-persistence:plugin", "akka.persistence.journal.hhs"), ("data-directory", _folder.Path)];
        for (int run = 1; run <= 2; run++) Assert.Equal(run, await AddItemAsync(TestHost.Builder(section), hocon));
        Assert.False(File.Exists(Path.Combine(_folder.Path, JournalStore.FileName)));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("hhs.greeting = hello", "hhs.greeting is not a setting")]
    [InlineData("hhs.mesh.redial-min = soon", "hhs.mesh.redial-min")]
    [InlineData("hhs.relay { enabled = true, alow = [] }", "hhs.relay.alow")]
    [InlineData("hhs.journal = 5", "hhs.journal")]
    [InlineData("hhs.data-diretory = data", "hhs.data-diretory is not a setting")]
    [InlineData("hhs.journal.provider = postgress", "hhs.journal.provider")]
    [InlineData("hhs.introduce = of", "hhs.introduce")]
    public async Task A_wrong_setting_in_the_HOCON_fails_the_start(string hocon, string named)
    {
        var refused = await Assert.ThrowsAsync<OptionsValidationException>(() => AddItemAsync(TestHost.Builder(), hocon));
        Assert.Contains(named, refused.Message, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_cluster_address_in_the_HOCON_of_a_single_node_is_named_in_a_warning()
    {
        var log = new HostLog();
        var builder = TestHost.Builder();
        builder.Logging.AddProvider(log);

        Assert.Equal(1, await AddItemAsync(builder, $"hhs.cluster.listen = \"127.0.0.1:4053\"\nhhs.data-directory = {Quoted(_folder.Path)}"));
        Assert.Contains(log.Lines, line => line.Text.Contains("WithHhsCluster", StringComparison.Ordinal));
        Assert.True(File.Exists(Path.Combine(_folder.Path, JournalStore.FileName)));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_app_can_read_the_options_while_it_builds_its_HOCON()
    {
        var builder = TestHost.Builder(("name", "data"));
        builder.Services.AddAkka("app", (akka, services) =>
        {
            string folder = Path.Combine(_folder.Path, services.GetRequiredService<IOptions<HhsOptions>>().Value.Settings.Name!);
            akka.WithHhs().AddHocon($"hhs.data-directory = {Quoted(folder)}", HoconAddMode.Append);
        });
        using var host = builder.Build();
        await host.StartAsync();

        Assert.True(File.Exists(Path.Combine(_folder.Path, "data", JournalStore.FileName)));
        Assert.Equal("/user/hhs", ActorRegistry.For(host.Services.GetRequiredService<ActorSystem>()).Get<HhsNode>().Path.ToStringWithoutAddress());
        await host.StopAsync();
    }

    public void Dispose() => _folder.Dispose();

    // Returns the number of items.
    private static async Task<int> AddItemAsync(HostApplicationBuilder builder, string hocon)
    {
        builder.Services.AddAkka("app", akka => akka.WithHhs().AddHocon(hocon, HoconAddMode.Append));
        using var host = builder.Build();
        await host.StartAsync();
        var todos = host.Services.GetRequiredService<IReplicatedMap<Todo>>();
        await todos.AddAsync(new("bread", Done: false));
        int count = await todos.CountAsync();
        await host.StopAsync();
        return count;
    }

    private static HhsSettings Read(string hocon, params (string Key, string? Value)[] section) => HostConfiguration.Read(Section(section), hocon, Assert.Fail);

    private static IConfigurationSection Section(params (string Key, string? Value)[] settings) =>
        new ConfigurationBuilder().AddInMemoryCollection(settings.Select(one => KeyValuePair.Create($"Hhs:{one.Key}", one.Value))).Build().GetSection("Hhs");

    private static string Quoted(string text) => System.Text.Json.JsonSerializer.Serialize(text);
}
