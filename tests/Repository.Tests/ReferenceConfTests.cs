using System.Collections;
using System.Reflection;
using System.Text.RegularExpressions;
using Akka.Configuration;
using Akka.Configuration.Hocon;
using Hhs.Actors.Settings;
using Hhs.Model.Types;

namespace Hhs.Repository.Tests;

/// <summary>hocon/reference.conf says what the code does: each key is read, explained, and has the code's own default.</summary>
public sealed partial class ReferenceConfTests
{
    private static string Text => Repository.Read("hocon/reference.conf");

    private static string[] AllKeys => [.. Leaves("hhs", ConfigurationFactory.ParseString(Text).Root.GetObject().GetKey("hhs"))];

    // Akka itself reads a dispatcher; the settings do not.
    private static string[] OwnKeys => [.. AllKeys.Where(key => !key.Contains(".dispatcher.", StringComparison.Ordinal))];

    public static TheoryData<string> Keys => [.. OwnKeys];

    [Fact]
    [Refuses("hocon/reference.conf", "redial-min = 600ms", Instead = "redial-min = 500ms")]
    public void The_defaults_in_reference_conf_equal_the_defaults_in_the_code()
    {
        Assert.NotEmpty(AllKeys);
        Assert.Equal(Describe(new HhsSettings()), Describe(HhsSettings.FromConfig(Config.Empty)));
        Assert.Equal(Describe(new HhsSettings()), Describe(HhsSettings.FromConfig(ConfigurationFactory.ParseString(Text))));
    }

    [Theory]
    [MemberData(nameof(Keys))]
    [OwnSamples]
    public void Each_configuration_key_changes_exactly_one_setting(string key) => Assert.Single(ChangedBy(key));

    [Fact]
    [OwnSamples]
    public void A_configuration_key_that_only_Akka_reads_changes_no_setting() =>
        Assert.Empty(ChangedBy("hhs.objects.dispatcher.dedicated-thread-pool.thread-count"));

    [Fact]
    [Refuses("hocon/reference.conf", "", Instead = "redial-min = 500ms")]
    public void Every_setting_of_a_node_has_its_configuration_key()
    {
        var reached = OwnKeys.SelectMany(ChangedBy).ToHashSet(StringComparer.Ordinal);
        Assert.Empty(Describe(new HhsSettings()).Keys.Except(reached).Except(OnlyInCode));
    }

    [Theory]
    [MemberData(nameof(Keys))]
    [OwnSamples]
    public void An_invalid_configuration_value_is_refused_with_an_error_that_names_its_key(string key)
    {
        if (IsPath(key) || key is "hhs.name" or "hhs.restored" or "hhs.staging") return;   // any text names a file, a folder, a person, a restore or a copy
        foreach (string nonsense in NonsenseFor(key, HhsSettings.Reference.GetString(key), IsList(key)))
        {
            var config = ConfigurationFactory.ParseString($"{key} = {nonsense}");
            var refusal = Assert.Throws<ConfigurationException>(() => HhsSettings.FromConfig(config));
            Assert.Contains(key, refusal.Message, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("hhs.mesh.redail-min = 1s", "hhs.mesh.redail-min")]
    [InlineData("hhs.jounal { commit-entries-max = 5 }", "hhs.jounal")]
    [OwnSamples]
    public void A_mistyped_configuration_key_is_refused_with_an_error_that_names_the_key(string text, string key)
    {
        var refusal = Assert.Throws<ConfigurationException>(() => HhsSettings.FromConfig(ConfigurationFactory.ParseString(text)));
        Assert.Contains(key, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Refuses("hocon/reference.conf", "\nhhs.unexplained = 1\n")]
    public void Every_key_in_reference_conf_has_a_comment_above_it()
    {
        string[] lines = Text.Split('\n');
        Assert.Contains(lines, KeyLine().IsMatch);
        var bare = new List<string>();
        for (int i = 0; i < lines.Length; i++)
        {
            if (!KeyLine().IsMatch(lines[i])) continue;
            int above = i - 1;
            while (above >= 0 && KeyLine().IsMatch(lines[above])) above--;   // one comment may stand over a pair
            bool inDispatcher = above >= 0 && lines[above].TrimEnd().EndsWith("dispatcher {", StringComparison.Ordinal);
            if (!inDispatcher && (above < 0 || !lines[above].TrimStart().StartsWith('#'))) bare.Add(lines[i].Trim());
        }
        Assert.Empty(bare);
    }

    [Fact]
    [Refuses("hocon/reference.conf", "  # Keeps your data", Instead = "  # To keep your data")]
    public void Reference_conf_begins_with_fifteen_settings_that_each_state_their_purpose()
    {
        string first = Text[..Text.IndexOf("\n}", StringComparison.Ordinal)];
        string[] lines = first.Split('\n');
        Assert.Equal(15, lines.Count(KeyLine().IsMatch));
        Assert.Equal(15, lines.Count(line => line.StartsWith("  # To ", StringComparison.Ordinal)));
    }

    [Fact]
    [Refuses("hocon/reference.conf", "hhs.name = Ann\n")]
    public void No_key_is_defined_twice_in_reference_conf() => Assert.Equal(AllKeys.Length, Text.Split('\n').Count(KeyLine().IsMatch));

    [Fact]
    [Refuses("hocon/node.conf", "hhs.no-such-key = 1\n")]
    public void The_example_configuration_has_only_known_keys_and_loads()
    {
        var example = ConfigurationFactory.ParseString(Repository.Read("hocon/node.conf"));
        var keys = Leaves("hhs", example.Root.GetObject().GetKey("hhs")).ToArray();
        Assert.NotEmpty(keys);
        Assert.Empty(keys.Except(AllKeys));
        HhsSettings.FromConfig(example);
    }

    private static List<string> ChangedBy(string key)
    {
        var before = Describe(HhsSettings.FromConfig(Config.Empty));
        var after = Describe(HhsSettings.FromConfig(ConfigurationFactory.ParseString($"{key} = {OtherThan(key)}")));
        return [.. before.Keys.Where(name => before[name] != after[name])];
    }

    private static string OtherThan(string key) => key switch
    {
        _ when IsPath(key) => "\"elsewhere\"",
        "hhs.name" or "hhs.restored" or "hhs.staging" => "Ann",
        "hhs.former-addresses" => "[\"old.example/sync\"]",
        "hhs.relay.objects-per-key-max" or "hhs.relay.bytes-per-key-max" => "7",
        "hhs.journal.provider" => "memory",
        "hhs.original" => OriginalVersion.Known.First(version => version != HhsSettings.Reference.GetString(key)),
        "hhs.journal.postgresql.connection-string" => "\"Host=db\"",
        "hhs.journal.postgresql.schema" or "hhs.journal.akka-persistence.plugin" or "hhs.journal.akka-persistence.prefix" => "elsewhere",
        "hhs.relay.allow" => $"[\"{new string('A', 43)}=\"]",
        "hhs.relay.push.contact" => "\"mailto:ann@club.example\"",
        "hhs.relay.push.services" => "[\"push.example\"]",
        "hhs.announce" => "[\"wss://127.0.0.1:4001\"]",
        "hhs.trackers" => "[\"ws://127.0.0.1:4001\"]",
        "hhs.transport.trusted-proxies" => "[\"10.0.0.0/8\"]",
        "hhs.transport.origins" => "[\"https://app.example\"]",
        "hhs.listen" => "[\"ws://127.0.0.1:4001\"]",
        "hhs.peers" or "hhs.via" => $"[\"{new string('A', 43)}=@ws://127.0.0.1:4001\"]",
        _ => HhsSettings.Reference.GetString(key) switch
        {
            "true" => "false",
            "false" => "true",
            "off" => "on",
            "on" => "off",
            var text when Quantity().Match(text) is { Success: true } match => $"{2 * long.Parse(match.Groups[1].Value, null)}{match.Groups[2].Value}",
            var text => throw new InvalidOperationException($"{key}: no other value known than {text}"),
        },
    };

    private static string[] NonsenseFor(string key, string value, bool list) => value switch
    {
        _ when list => ["[nonsense]", "[\"\"]"],
        "true" or "false" or "on" or "off" => ["nonsense", "7"],
        _ when key == "hhs.journal.postgresql.schema" => ["0", "-1", "Large", "\"two words\"", "\"\""],
        _ when key is "hhs.journal.akka-persistence.plugin" or "hhs.journal.akka-persistence.prefix" => ["\"a/b\"", "\"two words\"", "\"\""],
        _ when key == "hhs.transport.inbound-per-address-max" => ["nonsense", "-1", "99999999999999999999"],   // 0: no limit
        _ when key is "hhs.attachments.fetch-max" or "hhs.attachments.free-min" => ["nonsense", "-1", "99999999999999999999"],   // 0: none
        _ => ["nonsense", "0", "-1", "99999999999999999999"],
    };

    private static bool IsPath(string key) => key is "hhs.data-directory" or "hhs.identity-file" || key.StartsWith("hhs.transport.tls.", StringComparison.Ordinal);

    private static bool IsList(string key) => key is "hhs.relay.allow" or "hhs.announce" or "hhs.listen" or "hhs.peers" or "hhs.via" or "hhs.trackers"
        or "hhs.former-addresses" or "hhs.transport.origins" or "hhs.transport.trusted-proxies";

    private static IEnumerable<string> Leaves(string path, HoconValue value) => value.IsObject()
        ? value.GetObject().Items.SelectMany(item => Leaves($"{path}.{item.Key}", item.Value))
        : [path];

    // Settings as text, one line a leaf: records compare lists by identity, this by content.
    private static SortedDictionary<string, string> Describe(HhsSettings settings)
    {
        var lines = new SortedDictionary<string, string>(StringComparer.Ordinal);
        Add("", settings);
        return lines;

        void Add(string path, object? value)
        {
            bool section = path.Length == 0 || (value?.GetType().Namespace?.StartsWith("Hhs.", StringComparison.Ordinal) == true && value.GetType().Name.EndsWith("Settings", StringComparison.Ordinal)) || path == "Transport";
            if (!section)
            {
                lines[path] = value switch
                {
                    null => "none",
                    string text => text,
                    IEnumerable items => string.Join(", ", items.Cast<object>()),
                    _ => $"{value}",
                };
                return;
            }
            foreach (var property in value!.GetType().GetProperties(BindingFlags.Public | BindingFlags.Instance))
                Add(path.Length == 0 ? property.Name : $"{path}.{property.Name}", property.GetValue(value));
        }
    }

    // An app gives these as objects; no text stands for them.
    private static readonly string[] OnlyInCode =
    [
        nameof(HhsSettings.Clock), nameof(HhsSettings.ExtraTransports), nameof(HhsSettings.Identity), nameof(HhsSettings.IdentityPassphrase),
        nameof(HhsSettings.Registry), nameof(HhsSettings.Store), nameof(HhsSettings.Types),
    ];

    [GeneratedRegex(@"^\s*[a-z][a-z.-]*\s*=")]
    private static partial Regex KeyLine();

    [GeneratedRegex(@"^(\d+)(\s*[A-Za-z]*)$")]
    private static partial Regex Quantity();
}
