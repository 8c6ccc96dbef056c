using System.Text;
using Hhs.Actors.Journal;
using Hhs.Actors.Settings;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Hhs.Hosting.Tests;

/// <summary>The keys of reference.conf in what hosts are configured by.</summary>
public sealed class SettingsTests
{
    [Fact]
    public void Settings_are_read_from_JSON_with_arrays_numbers_and_booleans()
    {
        var settings = OfJson("""
            {
              "data-directory": "data", "listen": ["ws://127.0.0.1:4000", "ws://127.0.0.1:4001"], "trackers": [], "identity-file": null,
              "journal": { "provider": "memory", "commit-entries-max": 7, "commit-bytes-max": "2 MiB" },
              "mesh": { "redial-min": "1s", "refuse-original": true }
            }
            """);
        Assert.Equal("data", settings.DataDirectory);
        Assert.Equal(["ws://127.0.0.1:4000/", "ws://127.0.0.1:4001/"], settings.Listen.Select(address => $"{address}"));
        Assert.Empty(settings.Trackers);
        Assert.Null(settings.IdentityPath);
        Assert.Equal((JournalProvider.Memory, 7, 2 << 20), (settings.Journal.Provider, settings.Journal.CommitEntriesMax, settings.Journal.CommitBytesMax));
        Assert.Equal(TimeSpan.FromSeconds(1), settings.Mesh.RedialMin);
        Assert.True(settings.RefuseOriginal);
    }

    [Theory]
    [InlineData("data-directory")]
    [InlineData("data_directory")]
    [InlineData("DATA_DIRECTORY")]
    [InlineData("DataDirectory")]
    public void A_settings_key_can_be_written_in_kebab_snake_or_Pascal_case(string key) => Assert.Equal("elsewhere", Of((key, "elsewhere")).DataDirectory);

    [Fact]
    public void A_list_setting_accepts_a_single_value_or_indexed_keys()
    {
        Assert.Equal(["ws://127.0.0.1:4000/"], Of(("listen", "ws://127.0.0.1:4000")).Listen.Select(address => $"{address}"));
        Assert.Equal(["ws://127.0.0.1:4000/", "ws://127.0.0.1:4001/"], Of(("listen:0", "ws://127.0.0.1:4000"), ("listen:1", "ws://127.0.0.1:4001")).Listen.Select(address => $"{address}"));
    }

    [Fact]
    public void Backslashes_quotes_and_substitution_syntax_in_a_setting_are_read_literally() =>
        Assert.Equal("""C:\apps\"my" ${data} # 1""", Of(("data-directory", """C:\apps\"my" ${data} # 1""")).DataDirectory);

    [Fact]
    public void Settings_are_read_from_the_Hhs_section_when_the_whole_configuration_is_passed()
    {
        var configuration = new ConfigurationBuilder().AddInMemoryCollection([new("Logging:LogLevel:Default", "Information"), new("Hhs:data-directory", "data")]).Build();
        Assert.Equal("data", Of(configuration).DataDirectory);
    }

    [Theory]
    [InlineData("data-diretory", "data", "hhs.data-diretory is not a setting")]
    [InlineData("mesh:redail-min", "1s", "hhs.mesh.redail-min is not a setting")]
    [InlineData("mesh:redial-min", "soon", "hhs.mesh.redial-min must be a time")]
    [InlineData("listen:0", "4000", "hhs.listen")]
    [InlineData("journal", "memory", "hhs.journal")]
    [InlineData("data-directory:path", "data", "hhs.data-directory")]
    public async Task A_wrong_setting_fails_the_hosts_start_with_an_error_that_names_the_setting(string key, string value, string told)
    {
        using var host = TestHost.Builder((key, value)).Build();
        var refusal = await Assert.ThrowsAsync<OptionsValidationException>(() => host.StartAsync(TestContext.Current.CancellationToken));
        Assert.Contains(told, refusal.Message, StringComparison.Ordinal);
    }

    private static HhsSettings OfJson(string json) =>
        Of(new ConfigurationBuilder().AddJsonStream(new MemoryStream(Encoding.UTF8.GetBytes($$"""{ "Hhs": {{json}} }"""))).Build().GetSection("Hhs"));

    private static HhsSettings Of(params (string Key, string Value)[] settings) =>
        Of(new ConfigurationBuilder().AddInMemoryCollection(settings.Select(s => KeyValuePair.Create<string, string?>($"Hhs:{s.Key}", s.Value))).Build().GetSection("Hhs"));

    private static HhsSettings Of(IConfiguration configuration)
    {
        var services = new ServiceCollection();
        services.AddHhs(configuration);
        using var provider = services.BuildServiceProvider();
        return provider.GetRequiredService<IOptions<HhsOptions>>().Value.Settings;
    }
}
