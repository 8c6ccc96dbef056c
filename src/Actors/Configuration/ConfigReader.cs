using Akka.Configuration;
using Hhs.Replicas;

namespace Hhs.Actors;

/// <summary>Reads and validates HOCON values. An invalid value throws a <see cref="ConfigurationException"/> that names the key.</summary>
internal class ConfigReader(Config config)
{
    public int Count(string key) => (int)RequirePositive(key, Read(key, "a whole number", () => config.GetLong(key)));

    /// <summary>Reads a count for which zero means no limit.</summary>
    public int CountOrZero(string key) => Read(key, "a whole number", () => config.GetLong(key)) is 0 ? 0 : Count(key);

    public int Bytes(string key) => (int)RequirePositive(key, Read(key, "a size, such as 8 MiB", () => config.GetByteSize(key) ?? 0));

    /// <summary>Reads a positive size in bytes that may exceed 2 GiB.</summary>
    public long LongBytes(string key) => Read(key, "a size, such as 8 GiB", () => config.GetByteSize(key) ?? 0) is > 0 and <= LongBytesMax and var size
        ? size : throw new ConfigurationException($"{key} must be above zero and below 8 EiB");

    /// <summary>Reads a size in bytes that may be zero or exceed 2 GiB.</summary>
    public long LongBytesOrZero(string key) => Read(key, "a size, such as 10 MiB", () => config.GetByteSize(key)) is 0 ? 0 : LongBytes(key);

    /// <summary>Returns null if the value is <c>auto</c>, and otherwise reads it with the given function.</summary>
    public T? OrAuto<T>(string key, Func<string, T> read) where T : struct => config.GetString(key) == "auto" ? null : read(key);

    public bool Flag(string key) => Read(key, "true or false", () => config.GetBoolean(key));

    /// <summary>Reads an enum value by its name, ignoring case.</summary>
    public T Choice<T>(string key, Func<T, string> name) where T : struct, Enum
    {
        string text = config.GetString(key);
        foreach (var value in Enum.GetValues<T>()) if (name(value).Equals(text, StringComparison.OrdinalIgnoreCase)) return value;
        throw new ConfigurationException($"{key} must be one of: {string.Join(", ", Enum.GetValues<T>().Select(name)).ToLowerInvariant()}");
    }

    /// <summary>Reads a version of the TypeScript implementation, and checks that it is a known one.</summary>
    public string TypeScriptVersion(string key)
    {
        string version = config.GetString(key);
        return OriginalVersion.TryFind(version, out _, out string why) ? version : throw new ConfigurationException($"{key}: {why}");
    }

    public string Text(string key) => config.GetString(key);

    public IReadOnlyList<string> Strings(string key) => [.. config.GetStringList(key)];

    public TimeSpan Time(string key)
    {
        var time = Read(key, "a time, such as 10s", () => config.GetTimeSpan(key, allowInfinite: false));
        return time > TimeSpan.Zero ? time : throw new ConfigurationException($"{key} must be a time above zero, such as 10s");
    }

    /// <summary>Reads the path of a file or folder, and expands a reference to the user's home directory in it. Returns null if the value is empty.</summary>
    public string? Path(string key) => config.GetString(key) is not { Length: > 0 } path ? null
        : HomeFolder.Resolve(path) ?? throw new ConfigurationException($"{key} is '{path}', but this user has no home folder: give the whole path");

    private const long LongBytesMax = 1L << 62;

    // Calls `read`, and turns its exceptions into a ConfigurationException that names the key.
    // Akka's HOCON reader throws many kinds of exceptions for a bad value, and none of them names the key.
    private static T Read<T>(string key, string expected, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            throw new ConfigurationException($"{key} must be {expected}: {failure.Message}", failure);
        }
    }

    private static long RequirePositive(string key, long value) =>
        value is > 0 and <= int.MaxValue ? value : throw new ConfigurationException($"{key} must be above zero and below 2 GiB");
}
