using System.Buffers.Binary;
using System.Diagnostics;
using System.Net;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Hhs.Actors.Node;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting;

/// <summary>Makes the files of a group's app that depend on its settings: the page, the manifest and the relay's address.</summary>
internal sealed partial class GroupAppPage(IServiceProvider services, HostedSettings node, GroupAppSettings settings, GroupAppFiles files)
{
    /// <summary>Returns the file of that path, or null if this class makes none.</summary>
    public GroupAppFile? Find(string path) => path switch
    {
        Html => GroupAppFile.Of(MakeHtml(GroupAppLoader.Of(files, settings.ContentSecurityPolicy))),
        Icon => DefaultIcon,
        Manifest => GroupAppFile.Of(MakeManifest()),
        Relay => GroupAppFile.Of($"export default '{RelayAddress}';"),
        _ => null,
    };

    private string RelayAddress
    {
        get
        {
            var relay = services.GetRequiredService<HhsNode>();
            var address = node.Value.Announce.Concat(relay.Peers.Listening).FirstOrDefault()
                ?? throw new InvalidOperationException("pages cannot reach the relay: set Hhs:listen, for example to ws://127.0.0.1:5091");
            return $"{relay.KeyId}@{address.OriginalString}";
        }
    }

    private string MakeHtml(GroupAppLoader loader) => Placeholder().Replace(Template, found => found.Groups[1].Value switch
    {
        "loader" => loader.Element,
        "own-style" => files.FindOwn(OwnStyle) is null ? "" : $"<link rel=\"stylesheet\" href=\"{OwnStyle}\">",
        "policy" => WebUtility.HtmlEncode(loader.Policy),
        "relay" => WebUtility.HtmlEncode(RelayAddress),
        "style" => files.FindInLibrary("group-app/style.css")?.ReadText() ?? "",   // the first screen waits for no further request
        "title" => WebUtility.HtmlEncode(settings.Title),
        _ => throw new UnreachableException(found.Value),
    });

    private string MakeManifest()
    {
        var icon = files.FindOwn(Icon) ?? DefaultIcon;
        string address = $"{Icon}?v={Uri.EscapeDataString(icon.Hash)}";   // an installed app gets a new icon only from a new address
        return new JsonObject
        {
            ["name"] = settings.Title,
            ["start_url"] = "./",
            ["display"] = "standalone",
            ["theme_color"] = "#1d4d39",
            ["background_color"] = "#f5f3ec",
            ["icons"] = new JsonArray(new JsonObject { ["src"] = address, ["type"] = "image/png", ["sizes"] = SizeOf(icon), ["purpose"] = "any maskable" }),
        }.ToJsonString();
    }

    // A PNG starts with a signature of 8 bytes, the length and the type of the chunk IHDR, the width and the height.
    private static string SizeOf(GroupAppFile png)
    {
        var header = png.ReadStart(24);
        bool isPng = header.Length == 24 && header[12..16].SequenceEqual("IHDR"u8);
        return isPng ? $"{BinaryPrimitives.ReadUInt32BigEndian(header[16..])}x{BinaryPrimitives.ReadUInt32BigEndian(header[20..])}" : "any";
    }

    public const string Html = "index.html";
    private const string Icon = "icon.png", Manifest = "manifest.webmanifest", Relay = "relay.js", OwnStyle = "app/style.css";

    /// <summary>The paths that <see cref="Find"/> knows.</summary>
    public static readonly string[] Paths = [Html, Icon, Manifest, Relay];
    private static readonly GroupAppFile DefaultIcon = GroupAppFile.Embedded(Icon);
    private static readonly string Template = GroupAppFile.Embedded("page.html").ReadText();

    [GeneratedRegex(@"\{\{([a-z-]+)\}\}")]
    private static partial Regex Placeholder();
}
