using System.Text.Json.Serialization;
using Hhs.BoardApp;

// The server or a device of an app with checked boards. Both read a command from each line, and answer with one line.
await (args switch
{
    ["server", var folder] => BoardServer.RunAsync(folder),
    ["device", var folder, var server, var user] => BoardDevice.RunAsync(folder, new(server), user),
    ["instance", .. var settings] => BoardInstance.RunAsync(settings),
    _ => throw new ArgumentException("use 'server FOLDER', 'device FOLDER SERVER USER', or 'instance SETTINGS'"),
});

namespace Hhs.BoardApp
{
    /// <summary>A card's key is its title.</summary>
    internal sealed record Card(string Title);

    [JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
    [JsonSerializable(typeof(Card))]
    internal sealed partial class CardJson : JsonSerializerContext;
}
