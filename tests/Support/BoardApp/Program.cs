using System.Text.Json.Serialization;
using Hhs.BoardApp;

// The server or a device of an app with checked boards. Each reads a command from each line, and answers with one line.
await (args switch
{
    ["server", var folder] => BoardServer.RunAsync(folder),
    ["device", var folder, var server, var user] => BoardDevice.RunAsync(folder, new(server), user),
    _ => throw new ArgumentException("use 'server FOLDER', or 'device FOLDER SERVER USER'"),
});

namespace Hhs.BoardApp
{
    /// <summary>A card's key is its title.</summary>
    internal sealed record Card(string Title);

    [JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
    [JsonSerializable(typeof(Card))]
    internal sealed partial class CardJson : JsonSerializerContext;
}
