using System.Globalization;
using System.Numerics;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace Waggle;

/// <summary>Writes parameters with their own names and nulls. The serializer would write the float 1.0 as the integer 1.</summary>
internal sealed class CypherParameters : WriteOnlyConverter<object>
{
    private static readonly JsonSerializerOptions Verbatim = new()
    {
        Converters = { new Floats<double>(), new Floats<float>(), new Floats<Half>(), new Floats<decimal>(), new Strings(), new Nodes() },
    };

    public override void Write(Utf8JsonWriter writer, object value, JsonSerializerOptions options) =>
        JsonSerializer.Serialize(writer, value, Verbatim);

    private sealed class Floats<T> : WriteOnlyConverter<T> where T : IFloatingPoint<T>
    {
        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options)
        {
            var text = value.ToString(null, CultureInfo.InvariantCulture);
            if (!T.IsFinite(value))
            {
                throw new ArgumentException($"{text} cannot be sent as JSON", nameof(value));
            }
            writer.WriteRawValue(text.AsSpan().ContainsAny('.', 'E') ? text : $"{text}.0");
        }
    }

    private sealed class Strings : WriteOnlyConverter<string>
    {
        public override void Write(Utf8JsonWriter writer, string value, JsonSerializerOptions options) => writer.WriteStringValue(Wire.Exact(value));

        public override void WriteAsPropertyName(Utf8JsonWriter writer, string value, JsonSerializerOptions options) =>
            writer.WritePropertyName(Wire.Exact(value));
    }

    /// <summary>A JsonNode writes its numbers itself, past the other converters.</summary>
    private sealed class Nodes : WriteOnlyConverter<JsonNode>
    {
        public override bool CanConvert(Type typeToConvert) => typeToConvert.IsAssignableTo(typeof(JsonNode));

        public override void Write(Utf8JsonWriter writer, JsonNode value, JsonSerializerOptions options)
        {
            object contents = value switch
            {
                JsonObject members => members.ToDictionary(),
                JsonArray items => items.ToArray(),
                _ => value.GetValue<object>(),
            };
            JsonSerializer.Serialize(writer, contents, options);
        }
    }
}

internal abstract class WriteOnlyConverter<T> : JsonConverter<T>
{
    public sealed override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => throw new NotSupportedException();
}
